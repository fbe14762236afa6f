package io.primacy.testing;

/**
 * Gives all simulations other seeds: {@code -Dsimulation.shift=N} adds N to each. Tests count and
 * report their seeds without the shift, so a run repeats only with the same one.
 */
public final class Seeds {

  private static final String PROPERTY = "simulation.shift";

  private Seeds() {}

  /** The value with which to create a source of random numbers. */
  public static long shifted(long seed) {
    return seed + shift();
  }

  /** The Maven option that repeats this shift. */
  public static String option() {
    return "-D" + PROPERTY + "=" + shift();
  }

  static boolean areShifted() {
    return shift() != 0;
  }

  /* Long.getLong would silently use the usual seeds after a typing error. */
  private static long shift() {
    return Long.parseLong(System.getProperty(PROPERTY, "0"));
  }
}
