package io.primacy.election.internal.text;

/** Puts a number before the right form of a word, for messages. */
public final class Plural {

  private Plural() {}

  /** Formats a count with a regular noun: "1 shard", "2 shards". */
  public static String of(long count, String noun) {
    return of(count, noun, noun + "s");
  }

  /** Formats a count with the given forms: "1 write was", "2 writes were". */
  public static String of(long count, String singular, String plural) {
    return count + " " + (count == 1 ? singular : plural);
  }
}
