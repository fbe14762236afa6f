package io.primacy.election.internal.text;

/** The limits of every configuration file, including a kubeconfig. */
public final class ConfigLimits {

  /** For a file with all its includes. A parser needs up to 200 bytes of heap for each byte. */
  public static final int MAX_BYTES = 1 << 20;

  /** The levels of objects and lists. */
  public static final int MAX_DEPTH = 32;

  public static final String TOO_LARGE = "is larger than 1 MB";
  public static final String TOO_DEEP = "is nested more than " + MAX_DEPTH + " levels deep";

  private ConfigLimits() {}
}
