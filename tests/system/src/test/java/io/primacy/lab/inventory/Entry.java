package io.primacy.lab.inventory;

import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * One thing that users can depend on.
 *
 * <p>The first word can be a restriction: {@code required --config}, {@code abstract void close()}
 * or {@code final class}. Removing a restriction breaks no program, but adding one can.
 *
 * @param section what it belongs to, for example a class or a command
 * @param text one line
 */
record Entry(String section, String text) implements Comparable<Entry> {

  private static final Pattern RESTRICTION = Pattern.compile("^(?:required|abstract|final) ");
  private static final Pattern DEMAND = Pattern.compile("^(?:required|abstract) ");

  private static final Comparator<Entry> ORDER =
      Comparator.comparing(Entry::section)
          .thenComparing(entry -> entry.unrestricted().text())
          .thenComparing(Entry::text);

  /** Moves entries that all sections have into a section of their own. */
  static Set<Entry> groupCommon(Set<Entry> entries, String name) {
    Map<String, Set<String>> sections = new TreeMap<>();
    entries.forEach(entry ->
        sections.computeIfAbsent(entry.section(), key -> new TreeSet<>()).add(entry.text()));
    Set<String> common = new TreeSet<>();
    entries.forEach(entry -> common.add(entry.text()));
    sections.values().forEach(common::retainAll);
    Set<Entry> grouped = new TreeSet<>();
    for (Entry entry : entries) {
      grouped.add(common.contains(entry.text()) ? new Entry(name, entry.text()) : entry);
    }
    return grouped;
  }

  /** The same without its restriction. */
  Entry unrestricted() {
    return new Entry(section, RESTRICTION.matcher(text).replaceFirst(""));
  }

  /** Whether users must do something about it: implement a method, or write a setting. */
  boolean isDemand() {
    return DEMAND.matcher(text).find();
  }

  @Override
  public int compareTo(Entry other) {
    return ORDER.compare(this, other);
  }
}
