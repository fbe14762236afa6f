package io.primacy.election.node.config;

import java.util.Locale;

/** How the processes of a program are stopped: {@code primacy.exec.stop-mode}. */
public enum StopMode {

  /**
   * Stops a shell pipeline from the front, so that later stages can finish processing their input.
   * This suits a service whose log is compressed.
   */
  IN_ORDER,

  /**
   * Stops all stages of a shell pipeline at once, so that none mistakes the stop for the normal end
   * of its input. This is the default.
   */
  TOGETHER;

  static final String FORM = "write in-order or together";

  /** Reads the value of the setting or the option. */
  public static StopMode parse(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "in-order" -> IN_ORDER;
      case "together" -> TOGETHER;
      default -> throw new IllegalArgumentException(FORM);
    };
  }
}
