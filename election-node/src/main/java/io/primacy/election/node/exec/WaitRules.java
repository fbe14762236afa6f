package io.primacy.election.node.exec;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.SessionView;
import io.primacy.election.internal.RecoveryTexts;
import io.primacy.election.node.console.ExitCode;
import java.time.Duration;
import java.util.Optional;

/** Decides when {@code exec --once} stops waiting for the leadership, and why. Pure functions. */
record WaitRules(String election, OnceOptions options) {

  private static final Duration CONNECTING = Duration.ofSeconds(10);

  /** A database also refuses calls for a moment during a switchover. */
  private static final Duration LASTING_REFUSAL = Duration.ofSeconds(3);

  /**
   * What the wait has shown so far. All times are on the monotonic clock.
   *
   * @param unrefusedAt when the store last did not refuse this node, other than for a recovery
   */
  record Progress(long begun, long now, long unrefusedAt, boolean sawRecovery) {

    static Progress startingAt(long now) {
      return new Progress(now, now, now, false);
    }

    Progress after(SessionView session, long at) {
      boolean isRefused = session.refusal().isPresent() && !session.awaitsRecovery();
      return new Progress(
          begun, at, isRefused ? unrefusedAt : at, sawRecovery || session.awaitsRecovery());
    }
  }

  record GiveUp(int exitCode, String reason) {}

  /**
   * Empty if the wait continues.
   *
   * @param lease the longest one of this node and the holders that it has seen
   */
  Optional<GiveUp> check(
      Progress wait,
      String node,
      SessionView session,
      Optional<ElectionView> latest,
      Duration lease) {
    if (wait.now() - wait.unrefusedAt() >= LASTING_REFUSAL.toNanos()) {
      return session.refusal().map(why -> new GiveUp(ExitCode.UNAVAILABLE, why));
    }
    // A dead holder can cost a lease for its name, and another one for the election. A recovery
    // takes up to two leases before that.
    int leases = wait.sawRecovery() ? 5 : latest.isPresent() ? 3 : 1;
    Duration limit = options.timeout().orElse(CONNECTING.plus(lease.multipliedBy(leases)));
    if (wait.now() - wait.begun() < limit.toNanos()) {
      return Optional.empty();
    }
    GiveUp why =
        latest
            .filter(
                view ->
                    session.refusal().isEmpty() && wait.now() - view.seenAt() <= lease.toNanos())
            .map(view -> notElected(view, node))
            .orElseGet(() -> unavailable(session));
    return Optional.of(
        new GiveUp(why.exitCode(), "Gave up after " + limit.toSeconds() + " s. " + why.reason()));
  }

  private static GiveUp unavailable(SessionView session) {
    String why = session.refusal().orElse(session.detail());
    if (!session.awaitsRecovery()) {
      return new GiveUp(ExitCode.UNAVAILABLE, "The store cannot be used: " + why);
    }
    // Cron mails this for every run, and the recovery's next step may be outdated when it is read.
    int steps = why.indexOf(RecoveryTexts.NO_LEADER);
    return new GiveUp(
        ExitCode.UNAVAILABLE,
        (steps < 0 ? why : why.substring(0, steps) + "See 'primacy status' for what to do.")
            + " If no other node runs, --timeout must cover the whole recovery.");
  }

  private GiveUp notElected(ElectionView view, String node) {
    if (view.directives().isDrained(node)) {
      return new GiveUp(
          ExitCode.TIMED_OUT,
          "This node's name is drained. End that with 'primacy undrain %s --reason maintenance-done'"
              .formatted(node));
    }
    Optional<String> holder = view.leader().map(Holder::node);
    // With --no-wait, a living holder would have ended the wait, so this is no mere conflict.
    int code =
        options
            .conflictCode()
            .filter(any -> holder.isPresent() && !options.noWait())
            .orElse(ExitCode.TIMED_OUT);
    String state =
        holder
            .map(name -> (options.noWait() ? "not being taken over from " : "held by ") + name)
            .orElse(
                view.directives().pausesOf(node).isEmpty()
                    ? "free, but this node could not take it"
                    : "free, but an operator has paused it");
    return new GiveUp(
        code, "The election is %s. See 'primacy explain %s'".formatted(state, election));
  }
}
