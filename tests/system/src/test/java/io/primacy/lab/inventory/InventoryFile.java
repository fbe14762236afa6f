package io.primacy.lab.inventory;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The entries of an inventory as text: sections in brackets, and one entry on each line. */
record InventoryFile(Set<Entry> entries) {

  InventoryFile {
    entries = new TreeSet<>(entries);
  }

  static InventoryFile parse(String text) {
    Set<Entry> entries = new TreeSet<>();
    String section = "";
    for (String line : text.lines().toList()) {
      if (line.startsWith("[") && line.endsWith("]")) {
        section = line.substring(1, line.length() - 1);
      } else if (!line.isBlank()) {
        entries.add(new Entry(section, line));
      }
    }
    return new InventoryFile(entries);
  }

  /** Returns one sentence for each thing that users lose with a build. */
  List<String> losses(Set<Entry> build, Inventory inventory) {
    Set<String> builtSections = sections(build);
    Set<String> found = new LinkedHashSet<>(); // A lost section is one loss.
    for (Entry entry : entries) {
      if (!build.contains(entry) && !build.contains(entry.unrestricted())) {
        found.add(
            builtSections.contains(entry.section())
                ? inventory.ofEntry(entry.section(), entry.text())
                : inventory.ofSection(entry.section()));
      }
    }
    // A new class can have abstract methods, and a new command required options.
    Set<String> listedSections = sections(entries);
    missing(build, entries)
        .filter(entry -> entry.isDemand() && listedSections.contains(entry.section()))
        .forEach(entry -> found.add(inventory.ofDemand(entry.section(), entry.text())));
    return List.copyOf(found);
  }

  /** Returns one line for each entry that an update would remove or add. */
  List<String> differences(Set<Entry> build) {
    return Stream.concat(
            missing(entries, build).map(gone -> describe("Gone from", gone)),
            missing(build, entries).map(added -> describe("New in", added)))
        .toList();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    String section = "";
    for (Entry entry : entries) {
      if (!entry.section().equals(section)) {
        section = entry.section();
        text.append(text.isEmpty() ? "[" : "\n[").append(section).append("]\n");
      }
      text.append(entry.text()).append('\n');
    }
    return text.toString();
  }

  private static Stream<Entry> missing(Set<Entry> entries, Set<Entry> from) {
    return entries.stream().filter(entry -> !from.contains(entry)).sorted();
  }

  private static String describe(String change, Entry entry) {
    return change + " [" + entry.section() + "]: " + entry.text();
  }

  private static Set<String> sections(Set<Entry> entries) {
    return entries.stream().map(Entry::section).collect(Collectors.toSet());
  }
}
