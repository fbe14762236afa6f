package io.primacy.election.internal.stores;

/** Reports which file operations Java supports on this operating system. */
public final class OperatingSystem {

  private OperatingSystem() {}

  /**
   * Returns whether a directory can be synced. That requires opening it, which Java cannot do on
   * Windows.
   */
  public static boolean canSyncDirectories() {
    return !isWindows();
  }

  /** Returns whether a file can be renamed over one that is open. */
  public static boolean canReplaceOpenFiles() {
    return !isWindows();
  }

  private static boolean isWindows() {
    return System.getProperty("os.name", "").startsWith("Windows");
  }
}
