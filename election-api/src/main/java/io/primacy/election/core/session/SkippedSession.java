package io.primacy.election.core.session;

import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Peer;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.WritePurpose;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;

/**
 * An open session that {@link NodeNames} has passed over in its search for a free node name. If it
 * stays unchanged for its lease, it is closed, so that the next process can take the name at once.
 * Confined to the event loop.
 */
final class SkippedSession {

  private static final Logger LOG = System.getLogger(SkippedSession.class.getName());

  /** After this many checks, the session is left to the next process that skips it. */
  private static final int MAX_CHECKS = 10;

  private final RecordKey key;
  private final CoreContext context;
  private final Timer timer;
  private Peer seen;
  private int checks;
  private boolean isStopped;

  /** Begins to watch the session. */
  SkippedSession(RecordKey key, Peer seen, CoreContext context) {
    this.key = key;
    this.seen = seen;
    this.context = context;
    this.timer =
        context.timer(() ->
            context
                .store()
                .read(
                    key,
                    /* urgent= */ false,
                    answer -> {
                      // A null answer means that the read has failed.
                      if (answer == null) {
                        scheduleCheckAfterLease(context.now());
                      } else {
                        answer.ifPresent(this::handleRead);
                      }
                    }));
    scheduleCheckAfterLease(seen.versionSince());
  }

  void stop() {
    isStopped = true;
    timer.set(Timer.NEVER);
  }

  private void scheduleCheckAfterLease(long since) {
    if (!isStopped && checks++ < MAX_CHECKS) {
      seen.session()
          .filter(SessionRecord::open)
          .ifPresent(open -> timer.set(context.expiresAt(since, open.leaseMillis())));
    }
  }

  private void handleRead(StoredRecord record) {
    // This read comes a lease after the version was seen, so an unchanged session has expired.
    if (record.version() == seen.version()) {
      closeExpiredSession();
      return;
    }
    seen =
        seen.after(
            record.version(),
            SessionRecord.FORMAT.decoder().tryDecode(record.value()),
            context.now());
    if (!context.safety().isAliveAfter(seen.renewals())) {
      scheduleCheckAfterLease(seen.versionSince());
    }
  }

  private void closeExpiredSession() {
    if (!isStopped) {
      SessionRecord expired = seen.session().orElseThrow();
      byte[] closed = expired.closedFor(expired.incarnation()).encode();
      context
          .store()
          .write(
              key,
              seen.version(),
              closed,
              WritePurpose.SWEEP_SESSION,
              /* urgent= */ false,
              this::handleCloseOutcome);
    }
  }

  private void handleCloseOutcome(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Committed) {
      LOG.log(
          Level.INFO,
          "Closed the expired session of node " + key.name() + ", so its name is free again");
    } else {
      scheduleCheckAfterLease(context.now());
    }
  }
}
