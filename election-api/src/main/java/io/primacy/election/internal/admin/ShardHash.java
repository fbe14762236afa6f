package io.primacy.election.internal.admin;

import java.nio.charset.StandardCharsets;

/**
 * The hash that maps ids to shards, and breaks ties in a plan. Applications partition their data by
 * this hash, so it must never change.
 */
public final class ShardHash {

  private ShardHash() {}

  /**
   * Returns the 64-bit FNV-1a hash of {@code first|second}, with the final mixing of MurmurHash3.
   */
  public static long of(String first, String second) {
    long hash = 0xcbf29ce484222325L;
    for (byte each : (first + "|" + second).getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ (each & 0xff)) * 0x100000001b3L;
    }
    hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
    hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
    return hash ^ (hash >>> 33);
  }
}
