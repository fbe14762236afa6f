package io.primacy.lab.inventory;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/**
 * The entries of an inventory as text: sections in brackets, and one entry on each line.
 *
 * <pre>
 * [status]
 * --json                       is released: every later version has it
 * + --since                    is new, and can still change
 * - --colour  # reason         was released and removed, for this reason
 * </pre>
 *
 * <p>A new entry that demands something of existing users also needs a reason. The first line
 * identifies all released entries, also the removed ones, so that none is deleted by accident.
 */
final class InventoryFile {

  private enum State {
    RELEASED(""),
    NEW("+ "),
    REMOVED("- ");

    private final String mark;

    State(String mark) {
      this.mark = mark;
    }
  }

  private record Status(State state, String reason) {}

  private static final String REASON = "  # ";
  private static final String RELEASED = "# Released: ";

  private final String released;
  private final Map<Entry, Status> entries;

  private InventoryFile(String released, Map<Entry, Status> entries) {
    this.released = released;
    this.entries = entries;
  }

  static InventoryFile parse(String text) {
    Map<Entry, Status> entries = new TreeMap<>();
    String section = "";
    String released = "";
    for (String line : text.lines().toList()) {
      if (line.startsWith(RELEASED)) {
        released = line.substring(RELEASED.length());
      }
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      if (line.startsWith("[") && line.endsWith("]")) {
        section = line.substring(1, line.length() - 1);
        continue;
      }
      State state =
          line.startsWith(State.NEW.mark)
              ? State.NEW
              : line.startsWith(State.REMOVED.mark) ? State.REMOVED : State.RELEASED;
      String rest = line.substring(state.mark.length());
      int end = state == State.RELEASED ? -1 : rest.indexOf(REASON);
      String reason = end < 0 ? "" : rest.substring(end + REASON.length()).strip();
      entries.put(
          new Entry(section, end < 0 ? rest : rest.substring(0, end).stripTrailing()),
          new Status(state, reason));
    }
    return new InventoryFile(released, entries);
  }

  /**
   * Finds what users lose with a build.
   *
   * @return one sentence for each break; empty if there is none
   */
  List<String> losses(Set<Entry> build, Losses losses) {
    Set<String> sections = build.stream().map(Entry::section).collect(Collectors.toSet());
    Set<String> found = new LinkedHashSet<>(); // A lost section is one loss.
    if (!identify(entries).equals(released)) {
      found.add(
          "Released entries were deleted or changed in the file. It had "
              + released
              + ", and has "
              + identify(entries)
              + ". Write '- ' before an entry, and '  # ' with the reason behind it.");
    }
    entries.forEach((entry, status) -> {
      if (status.state() == State.RELEASED && !isKept(entry, build)) {
        found.add(
            sections.contains(entry.section())
                ? losses.ofEntry(entry.section(), entry.text()) + replacements(entry, build)
                : losses.ofSection(entry.section()));
      }
      if (status.state() == State.REMOVED && status.reason().isEmpty()) {
        found.add("'- " + entry.text() + "' has no reason. Append '" + REASON + "' and why.");
      }
    });
    for (Entry entry : build) {
      if (isNewDemand(entry)) {
        found.add(losses.ofDemand(entry.section(), entry.text()));
      }
    }
    return List.copyOf(found);
  }

  /**
   * Finds what an update would change.
   *
   * @return one sentence for each difference that breaks nothing
   */
  List<String> unlisted(Set<Entry> build) {
    Map<Entry, Status> updated = update(build).entries;
    List<String> found = new ArrayList<>();
    updated.keySet().stream()
        .filter(entry -> !entries.containsKey(entry))
        .forEach(entry -> found.add("New in [" + entry.section() + "]: " + entry.text()));
    entries.keySet().stream()
        .filter(entry -> !updated.containsKey(entry))
        .forEach(entry -> found.add("Gone from [" + entry.section() + "]: " + entry.text()));
    return found;
  }

  /** This file with the new entries of a build. Released and removed entries stay as they are. */
  InventoryFile update(Set<Entry> build) {
    Map<Entry, Status> updated = new TreeMap<>(entries);
    updated.entrySet().removeIf(each -> each.getValue().state() == State.NEW);
    for (Entry entry : build) {
      Status known = entries.get(entry);
      if (known != null) {
        updated.put(entry, known);
      } else if (!isNewDemand(entry) && !isReleased(entry.unrestricted()) && !isRelaxed(entry)) {
        updated.put(entry, new Status(State.NEW, ""));
      }
    }
    return new InventoryFile(released, updated);
  }

  /** This file after a release: new entries are released, and restrictions that ended are gone. */
  InventoryFile release(Set<Entry> build) {
    Map<Entry, Status> released = new TreeMap<>();
    update(build)
        .entries
        .forEach((entry, status) -> {
          boolean isRelaxed =
              status.state() == State.RELEASED && !build.contains(entry) && isKept(entry, build);
          released.put(
              isRelaxed ? entry.unrestricted() : entry,
              status.state() == State.NEW ? new Status(State.RELEASED, "") : status);
        });
    return new InventoryFile(identify(released), released);
  }

  private static String identify(Map<Entry, Status> entries) {
    CRC32 checksum = new CRC32();
    int count = 0;
    for (Map.Entry<Entry, Status> each : entries.entrySet()) {
      if (each.getValue().state() != State.NEW) {
        checksum.update(each.getKey().toString().getBytes(StandardCharsets.UTF_8));
        count++;
      }
    }
    return "%d entries, checksum %08x".formatted(count, checksum.getValue());
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(RELEASED + released + "\n");
    String section = "";
    for (Map.Entry<Entry, Status> each : entries.entrySet()) {
      Entry entry = each.getKey();
      if (!entry.section().equals(section)) {
        section = entry.section();
        text.append("\n[").append(section).append("]\n");
      }
      Status status = each.getValue();
      text.append(status.state().mark).append(entry.text());
      text.append(status.reason().isEmpty() ? "" : REASON + status.reason()).append('\n');
    }
    return text.toString();
  }

  private static boolean isKept(Entry released, Set<Entry> build) {
    return build.contains(released) || build.contains(released.unrestricted());
  }

  /* What may have replaced a lost entry. */
  private String replacements(Entry lost, Set<Entry> build) {
    String others =
        build.stream()
            .filter(other -> other.section().equals(lost.section()))
            .filter(other -> !entries.containsKey(other) && !isRelaxed(other))
            .map(Entry::text)
            .sorted()
            .limit(3)
            .collect(Collectors.joining("', '"));
    return others.isEmpty() ? "" : " New there: '" + others + "'.";
  }

  /* A new class can have abstract methods, and a new command required options. */
  private boolean isNewDemand(Entry entry) {
    Status known = entries.get(entry);
    return entry.isDemand()
        && (known == null || (known.state() == State.NEW && known.reason().isEmpty()))
        && !isReleased(entry.unrestricted())
        && entries.keySet().stream()
            .anyMatch(each -> each.section().equals(entry.section()) && isReleased(each));
  }

  /* Whether a released entry lost its restriction. */
  private boolean isRelaxed(Entry entry) {
    return entries.keySet().stream()
        .anyMatch(
            each -> each.isRestricted() && isReleased(each) && each.unrestricted().equals(entry));
  }

  private boolean isReleased(Entry entry) {
    Status status = entries.get(entry);
    return status != null && status.state() == State.RELEASED;
  }
}
