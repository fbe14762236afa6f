package io.primacy.election.core.admin;

import io.primacy.election.ElectionException;
import io.primacy.election.ReapOutcome;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordUpdate;
import io.primacy.election.core.store.RecordUpdate.Found;
import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Closes the session of a process that is known to be dead, on behalf of {@code Operations.reap}.
 *
 * <p>Writes that the dead process had already sent may still take effect. That is harmless, because
 * each is conditional on a version that the process had seen:
 *
 * <ul>
 *   <li>A renewal that lands before the close makes the close fail. The record is then read and
 *       closed at its new version. All other writes of the process expect earlier versions. So the
 *       record changes once at most, and a second change proves that a process is alive.
 *   <li>A renewal that lands after the close fails.
 *   <li>A claim may take effect after the close. The claim names a closed incarnation, so other
 *       nodes treat that leader as gone at once, and the next claim has a higher token.
 *   <li>If no open session was found, the process may still open one. The node's next process then
 *       has to wait for one lease.
 * </ul>
 *
 * <p>A close that takes effect late does not harm a later process of the node: it expects the
 * version at which the dead process was seen.
 */
public final class DeadSessionClosing implements RecordUpdate.Change<SessionRecord> {

  private final String nodeName;
  private final String runId;
  private final Safety safety;
  private boolean foundOpen;
  private long lastVersion; // The version at the last conflict; 0 before the first.
  private int versionChanges;

  DeadSessionClosing(String nodeName, String runId, Safety safety) {
    this.nodeName = nodeName;
    this.runId = runId;
    this.safety = safety;
  }

  public static void start(
      String node,
      String runId,
      CoreContext context,
      Consumer<ReapOutcome> onSuccess,
      Consumer<ElectionException> onFailure) {
    DeadSessionClosing closing = new DeadSessionClosing(node, runId, context.safety());
    RecordUpdate.start(
        new RecordKey(RecordKinds.SESSIONS, node),
        SessionRecord.FORMAT,
        context,
        closing,
        found -> onSuccess.accept(closing.outcome(found)),
        onFailure);
  }

  @Override
  public Optional<SessionRecord> applyTo(Optional<SessionRecord> present) {
    Optional<SessionRecord> dead = present.filter(this::isOpenSessionOfDeadProcess);
    foundOpen |= dead.isPresent();
    return dead.map(session -> session.closedFor(session.incarnation()));
  }

  @Override
  public void onConflict(Found<SessionRecord> found) {
    if (found.content().filter(this::isOpenSessionOfDeadProcess).isEmpty()) {
      return;
    }
    boolean changed = lastVersion != 0 && found.version() != lastVersion;
    lastVersion = found.version();
    versionChanges += changed ? 1 : 0;
    if (safety.isAliveAfter(versionChanges)) {
      throw new ElectionException(
          "The session of "
              + nodeName
              + " was not closed: it was renewed "
              + versionChanges
              + " times during this call, so its process is running. Call this only after the"
              + " operating system has reported that the process has ended.");
    }
  }

  private boolean isOpenSessionOfDeadProcess(SessionRecord session) {
    return session.open() && safety.isOfDeadProcess(session, runId);
  }

  ReapOutcome outcome(Found<SessionRecord> found) {
    if (found.content().filter(SessionRecord::open).isPresent()) {
      return ReapOutcome.ANOTHER_RUN;
    }
    boolean sameRun = found.content().filter(session -> session.run().equals(runId)).isPresent();
    return foundOpen && sameRun ? ReapOutcome.CLOSED : ReapOutcome.NOT_OPEN;
  }
}
