package io.primacy.election.node.config;

import java.util.Locale;

/** How the processes of a program are stopped: {@code primacy.exec.stop-mode}. */
public enum StopMode {

  /** Shuts a service down: the later stages of a pipeline finish with what they have read. */
  IN_ORDER,

  /** Aborts a job: no stage of a pipeline gets to take the stop for the end of its input. */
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
