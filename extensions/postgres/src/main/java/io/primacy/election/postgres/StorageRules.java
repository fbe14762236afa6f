package io.primacy.election.postgres;

import java.util.Optional;

/**
 * Refuses a server that can lose commits without a sign. After a power failure, for example, a
 * server without {@code fsync} is still the same server, and would grant a token twice.
 *
 * @param durability empty unless the user has chosen a value
 * @param isTest whether the application runs in a Spring test
 */
record StorageRules(Optional<Durability> durability, boolean isTest) {

  /** The mechanism that preserves commits when the primary fails. */
  enum Durability {
    /** PostgreSQL's own standbys, if there are any. */
    REPLICATION,
    /** The underlying storage. */
    MANAGED
  }

  static final StorageRules DEFAULT = new StorageRules(Optional.empty(), /* isTest= */ false);

  /** Returns whether the underlying storage keeps every commit, so that a failover loses none. */
  boolean trustsStorage() {
    return durability.equals(Optional.of(Durability.MANAGED));
  }

  Optional<String> refusal(ServerSettings server, boolean isLoopback) {
    if (server.isAurora() && durability.isEmpty()) {
      return Optional.of(
          "The database is Amazon Aurora, which keeps all commits only in a failover within one"
              + " region. Set primacy.election.postgres.durability = managed, and follow the"
              + " restore procedure after a failover to another region, or two nodes could lead.");
    }
    // Testcontainers turns fsync off. Its server is on loopback unless Docker runs elsewhere.
    if (server.skipsSync() && !trustsStorage() && !isLoopback && !isTest) {
      return Optional.of(
          "PostgreSQL runs with fsync = off: after a power failure it lacks confirmed commits, and"
              + " two nodes could lead. Ask an administrator to set fsync = on. If the underlying"
              + " storage keeps all commits, set primacy.election.postgres.durability = managed.");
    }
    return Optional.empty();
  }
}
