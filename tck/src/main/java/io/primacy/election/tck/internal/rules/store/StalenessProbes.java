package io.primacy.election.tck.internal.rules.store;

import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.internal.cluster.CallLog;
import io.primacy.election.tck.internal.cluster.Client;
import io.primacy.election.tck.internal.cluster.TckCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * Sends reads and writes to a lagging server, to detect stale results. These calls may fail, but
 * must not return an older version than the clients already know.
 */
final class StalenessProbes {

  private static final int READS_PER_LEASE = 20;
  private static final String LAG_EXPLANATION =
      ". The client could reach only a server that had missed this change, while the other servers were suspended";

  private final TckCluster cluster;
  private final List<Client> clients;
  private final Map<RecordKey, Long> knownVersions;
  private final List<CompletableFuture<?>> calls = new ArrayList<>();
  private final List<String> violations = new CopyOnWriteArrayList<>();

  StalenessProbes(TckCluster cluster, List<Client> clients, Map<RecordKey, Long> knownVersions) {
    this.cluster = cluster;
    this.clients = clients;
    this.knownVersions = new TreeMap<>(Comparator.comparing(RecordKey::toString));
    this.knownVersions.putAll(knownVersions);
  }

  /**
   * Keeps reading until the condition holds or the timeout expires, and returns whether it holds.
   */
  boolean readUntil(Duration timeout, BooleanSupplier condition) {
    return cluster.pollUntil(
        timeout,
        () -> {
          for (Client client : clients) {
            knownVersions.forEach((key, version) -> read(client, key, version));
          }
          cluster.sleep(cluster.lease().dividedBy(READS_PER_LEASE));
          requireNoViolation();
          return condition.getAsBoolean();
        });
  }

  private void read(Client client, RecordKey key, long version) {
    calls.add(
        client
            .sendRead(key)
            .thenAccept(found -> check("A read of " + key, found, version))
            .toCompletableFuture());
  }

  /**
   * Tries to create the existing records again, to check the versions in the resulting conflicts.
   */
  void provokeConflict() {
    for (Client client : clients) {
      knownVersions.forEach((key, version) -> provokeConflict(client, key, version));
    }
  }

  private void provokeConflict(Client client, RecordKey key, long version) {
    calls.add(
        client
            .sendWrite(key, 0, Client.PROBE_VALUE)
            .thenAccept(outcome -> {
              switch (outcome) {
                case WriteOutcome.Conflict(var current) ->
                    check("A conflict of " + key, current, version);
                case WriteOutcome.Committed _ ->
                    violations.add(
                        "A write created %s, which exists with version %d".formatted(key, version));
                case WriteOutcome.Unknown _ -> {}
              }
            })
            .toCompletableFuture());
  }

  private void check(String source, Optional<StoredRecord> found, long version) {
    if (found.map(StoredRecord::version).orElse(0L) < version) {
      violations.add(
          "%s returned %s, but an earlier call of this client returned version %d"
              .formatted(source, CallLog.describe(found), version));
    }
  }

  void awaitResults() {
    BooleanSupplier isDecided =
        () -> !violations.isEmpty() || calls.stream().allMatch(CompletableFuture::isDone);
    // The server need not respond, so the calls first get their whole call timeout. Only then does
    // the wait begin whose timeout fails the rule.
    cluster.pollUntil(clients.get(0).callTimeout(), isDecided);
    cluster.await("all calls to the server that lags complete", isDecided);
    requireNoViolation();
  }

  private void requireNoViolation() {
    if (!violations.isEmpty()) {
      throw new AssertionError(violations.get(0) + LAG_EXPLANATION);
    }
  }
}
