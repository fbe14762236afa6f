package io.primacy.testing;

import org.opentest4j.TestAbortedException;

/** Skips the tests that this operating system, processor or user cannot run. */
public final class Platform {

  /* .ci/parts looks for these words, because no test may be skipped like this there. */
  private static final String SKIPPED = "Not on this platform: ";

  private Platform() {}

  public static boolean isLinux() {
    return System.getProperty("os.name").equals("Linux");
  }

  public static boolean isRoot() {
    return System.getProperty("user.name").equals("root");
  }

  /**
   * Skips the running test unless the condition holds.
   *
   * @param need what the test needs, for example "the right to create namespaces"
   */
  public static void require(boolean condition, String need) {
    if (!condition) {
      throw lacks(need);
    }
  }

  /** Returns the exception that skips the running test. */
  public static TestAbortedException lacks(String need) {
    return new TestAbortedException(reason(need));
  }

  /** The reason for which a test with this need is skipped. */
  public static String reason(String need) {
    return SKIPPED + "needs " + need;
  }
}
