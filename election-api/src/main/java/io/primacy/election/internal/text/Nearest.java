package io.primacy.election.internal.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Suggests the closest known name for a misspelt one. */
public final class Nearest {

  private Nearest() {}

  /**
   * Returns the candidate that is most similar to {@code asked}: the one with the smallest number
   * of characters to insert, delete or replace (Levenshtein distance); case is ignored. A tie goes
   * to the first in alphabetical order. Empty if each candidate differs in more than a third of its
   * characters, and in more than one.
   */
  public static Optional<String> to(String asked, Collection<String> candidates) {
    return candidates.stream()
        .filter(name -> distance(asked, name) <= Math.max(1, name.length() / 3))
        .min(
            Comparator.<String>comparingInt(name -> distance(asked, name))
                .thenComparing(Comparator.naturalOrder()));
  }

  private static int distance(String asked, String name) {
    String a = asked.toLowerCase(Locale.ROOT);
    String b = name.toLowerCase(Locale.ROOT);
    // After round i, row[j] is the distance between a's first i and b's first j characters.
    int[] row = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replace = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replace, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
