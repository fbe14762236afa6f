package io.primacy.election.core.node;

import io.primacy.election.Directives.Directive;
import io.primacy.election.Directives.Directive.Kind;
import io.primacy.election.core.record.ElectionRecord;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.tck.sim.FaultyStore;
import io.primacy.election.tck.sim.SeededScheduler;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks each change of leader when the store commits it: it must respect the pauses, drains and
 * failback limits that were in force.
 */
final class CommitChecker implements FaultyStore.CommitListener {

  private static final Set<String> ASKED_FOR =
      Set.of(Cause.HANDOVER, Cause.STEP_DOWN, Cause.WITHDRAW, Cause.FAILBACK);

  private final SeededScheduler scheduler;
  private final SafetyChecker checker;
  private final FaultyStore store;
  private final Map<String, Long> lastFailback = new HashMap<>();
  private final Set<String> failedBackFrom = new HashSet<>(); // Elections with their epochs.

  CommitChecker(SimulatedCluster cluster) {
    this.scheduler = cluster.scheduler;
    this.checker = cluster.checker;
    this.store = cluster.store;
  }

  @Override
  public void committed(RecordKey key, byte[] before, byte[] after) {
    if (!key.kind().equals("elections")) {
      return;
    }
    String election = key.name();
    try {
      check(election, ElectionRecord.decode(before), ElectionRecord.decode(after));
    } catch (UnreadableRecordException e) {
      checker.fail(
          "S12: " + election + " was written so that nobody can read it: " + e.getMessage());
    }
  }

  private void check(String election, ElectionRecord before, ElectionRecord after)
      throws UnreadableRecordException {
    boolean changed = after.epoch() != before.epoch();
    if (!changed || after.holder().isEmpty()) {
      return;
    }
    checker.issued(election, after.epoch());
    Holder next = after.holder().get();
    String cause = after.transitions().getLast().cause().word();
    Optional<String> last =
        before
            .holder()
            .map(Holder::node)
            .or(() ->
                before.transitions().stream()
                    .reduce((earlier, later) -> later)
                    .flatMap(released -> released.node().or(released::from)));
    if (before.directives().isDrained(next.node())) {
      checker.fail("S17: " + next + " is to lead " + election + " though it is drained");
    }
    boolean stays =
        last.equals(Optional.of(next.node()))
            && (before.holder().isEmpty() || process(before.holder().get()).equals(process(next)));
    if (!ASKED_FOR.contains(cause) && !stays) {
      before.directives().all().stream()
          .filter(directive -> directive.kind() == Kind.PAUSE && isInForce(directive))
          .filter(pause -> concerns(pause, last, next.node()))
          .findFirst()
          .ifPresent(
              pause -> checker.fail("S16: " + election + " changes to " + next + " in " + pause));
    }
    // A leader that does not know the outcome of its write repeats it on an old copy of the record.
    if (cause.equals(Cause.FAILBACK) && failedBackFrom.add(election + " " + before.epoch())) {
      checkFailback(election);
    }
  }

  /** The run id of the process that opened the session of a leader. */
  private Optional<String> process(Holder leader) throws UnreadableRecordException {
    for (StoredRecord stored : store.history(new RecordKey("sessions", leader.node()))) {

      SessionRecord session = SessionRecord.decode(stored.value());
      if (session.open() && session.incarnation() == leader.incarnation()) {
        return Optional.of(session.run());
      }
    }
    return Optional.empty();
  }

  /* The factor allows for the fastest clock. */
  private void checkFailback(String election) {
    Long earlier = lastFailback.put(election, scheduler.now());
    long least = (long) (0.9 * RandomFaults.FAILBACK.holdOff().toNanos());
    if (earlier != null && scheduler.now() - earlier < least) {
      checker.fail("S18: " + election + " failed back twice within a hold-off");
    }
  }

  private static boolean concerns(Directive pause, Optional<String> last, String next) {
    return pause.node().isEmpty()
        || pause.node().equals(last)
        || pause.node().equals(Optional.of(next));
  }

  /* Ends a little early, because the pause ends earlier on a fast clock. */
  private boolean isInForce(Directive pause) {
    long wall = scheduler.wallMillis();
    long length = pause.until().orElseThrow() - pause.setAt();
    return wall < pause.until().orElseThrow() - length / 10 - 1;
  }
}
