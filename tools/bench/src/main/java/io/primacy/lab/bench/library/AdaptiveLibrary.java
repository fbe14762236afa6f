package io.primacy.lab.bench.library;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.Interruptions;
import io.primacy.election.core.record.InterruptionHistory;
import io.primacy.election.core.record.InterruptionHistory.Week;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Primacy with {@code timing.lease = auto}. Learning takes about a day, so each node finds the
 * history of a week in its session record, as if an earlier process had written it.
 *
 * @param longest the longest interruption of renewals in that week
 */
public record AdaptiveLibrary(Backend backend, String name, Duration longest)
    implements ElectionLibrary {

  private static final String NAME = "Primacy auto";
  private static final int LIMIT_SECONDS = 30;

  /** After a week in which no renewal was late by more than 0.1 s. */
  public static AdaptiveLibrary afterQuietWeek(Backend backend) {
    return new AdaptiveLibrary(backend, NAME + " after a quiet week", Duration.ofMillis(100));
  }

  /** After a week in which the store did not answer for up to 2 s. */
  public static AdaptiveLibrary afterStalls(Backend backend) {
    return new AdaptiveLibrary(backend, NAME + " after stalls", Duration.ofSeconds(2));
  }

  static List<ElectionLibrary> on(Backend backend) {
    return List.of(afterQuietWeek(backend), afterStalls(backend));
  }

  /**
   * Connects a participant.
   *
   * @param session the longest lease
   */
  @Override
  public Client connect(String service, String node, Duration session) throws Exception {
    ElectionsConfig config =
        PrimacyLibrary.builder(backend, service, node, session)
            .adaptiveLease(Interruptions.SHORTEST_LEASE, session)
            .build();
    try (ElectionBackend store =
        config.provider().open(config.backendContext(Environment.system()))) {
      storeHistory(store, node, session);
    }
    return PrimacyLibrary.client(config);
  }

  /** The lease that a leader chooses with the prepared history, if nothing else happens. */
  public Duration firstLease(Duration session) {
    return record(session)
        .interruptions()
        .interruptions()
        .lease(Interruptions.SHORTEST_LEASE, session);
  }

  /** The lease in the last renewal of a node. It stays in the record when the session is closed. */
  public Duration lastLease(String service, String node, Duration session) throws Exception {
    ElectionsConfig config = PrimacyLibrary.config(backend, service, "observer", session);
    try (ElectionBackend store =
        config.provider().open(config.backendContext(Environment.system()))) {
      byte[] stored =
          store
              .read(new RecordKey(RecordKinds.SESSIONS, node))
              .toCompletableFuture()
              .get(LIMIT_SECONDS, TimeUnit.SECONDS)
              .orElseThrow(() -> new IllegalStateException(node + " has no session record"))
              .value();
      return Duration.ofMillis(SessionRecord.FORMAT.decoder().decode(stored).leaseMillis());
    }
  }

  /**
   * Creates the session record with the prepared history, unless a restarted node already has one.
   */
  private void storeHistory(ElectionBackend store, String node, Duration session) throws Exception {
    WriteOutcome outcome =
        store
            .write(
                new RecordKey(RecordKinds.SESSIONS, node),
                0,
                SessionRecord.FORMAT.encoder().apply(record(session)))
            .toCompletableFuture()
            .get(LIMIT_SECONDS, TimeUnit.SECONDS);
    if (outcome instanceof WriteOutcome.Unknown unknown) {
      throw new IllegalStateException("The history may be missing", unknown.cause());
    }
  }

  /** The session record of a node that has never led, but has observed leaders for a week. */
  SessionRecord record(Duration session) {
    Week nothing = InterruptionHistory.NONE.currentWeek();
    Week week = new Week(longest.toMillis(), TimeUnit.DAYS.toMillis(7));
    return SessionRecord.fresh(session.toMillis())
        .withInterruptions(new InterruptionHistory(nothing, week, 0));
  }
}
