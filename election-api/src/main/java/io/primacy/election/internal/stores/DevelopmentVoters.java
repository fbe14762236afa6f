package io.primacy.election.internal.stores;

import io.primacy.election.spi.BackendException;
import java.net.InetAddress;

/** Keeps a voter that cannot store its log durably out of a cluster of several machines. */
public final class DevelopmentVoters {

  private DevelopmentVoters() {}

  /**
   * Refuses, on Windows, an address that other machines can reach.
   *
   * @throws BackendException if the voter must not listen there
   */
  public static void requireLoopback(String voter, InetAddress listening) {
    if (!OperatingSystem.canSyncDirectories() && !listening.isLoopbackAddress()) {
      throw new BackendException(
          "The voter "
              + voter
              + " must not listen at "
              + listening.getHostAddress()
              + " on Windows: Java cannot sync a directory there, so a power failure can lose"
              + " confirmed writes. Run the voters on Linux, or use 127.0.0.1 for development.");
    }
  }
}
