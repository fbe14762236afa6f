package io.primacy.election.internal;

/**
 * Marks the warnings of a store that make {@code primacy doctor} fail. The SPI passes warnings as
 * strings, so the mark is their first word. Other vendors write that word themselves, so it must
 * not change.
 */
public final class WarningTexts {

  private static final String UNSAFE = "Unsafe: ";

  private WarningTexts() {}

  /**
   * Marks a warning about a setup that allows two leaders or a lost write, or that gives strangers
   * access although no setting accepts that.
   */
  public static String unsafe(String warning) {
    return UNSAFE + warning;
  }

  public static boolean isUnsafe(String warning) {
    return warning.startsWith(UNSAFE);
  }
}
