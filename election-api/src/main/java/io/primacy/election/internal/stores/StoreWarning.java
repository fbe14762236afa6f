package io.primacy.election.internal.stores;

/**
 * A warning of a store about its setup. The SPI passes a warning as one string, whose first word
 * gives the kind. Other vendors write that word themselves, so it must not change.
 *
 * @param text the whole string, as operators read it
 */
public record StoreWarning(Kind kind, String text) {

  private static final String UNSAFE_PREFIX = "Unsafe: ";

  /** Whether {@code primacy doctor} fails because of the warning. */
  public enum Kind {
    /** The setup allows two leaders, a lost write, or access that no setting accepts. */
    UNSAFE,
    NOTE
  }

  /** Reads a string of the SPI. */
  public static StoreWarning parse(String text) {
    return new StoreWarning(text.startsWith(UNSAFE_PREFIX) ? Kind.UNSAFE : Kind.NOTE, text);
  }

  /** Returns the SPI's string for a warning of the kind {@link Kind#UNSAFE}. */
  public static String unsafe(String problem) {
    return UNSAFE_PREFIX + problem;
  }
}
