package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * What this process knows about its part of the store.
 *
 * @param storageUsed the fraction of the storage limit that all records use, where 1 is the limit;
 *     empty if this process keeps no records or the store has no limit
 * @param certificateExpiry when the certificate that this process presents to the store expires;
 *     empty without TLS or if it is not known
 */
public record StoreStatus(OptionalDouble storageUsed, Optional<Instant> certificateExpiry) {

  /** Nothing is known. */
  public static final StoreStatus UNKNOWN =
      new StoreStatus(OptionalDouble.empty(), Optional.empty());

  public StoreStatus {
    requireNonNull(storageUsed, "storageUsed");
    requireNonNull(certificateExpiry, "certificateExpiry");
  }
}
