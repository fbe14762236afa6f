package io.primacy.election.node.exec;

import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.SessionView;
import io.primacy.election.node.console.ExitCode;
import java.time.Duration;
import java.util.Optional;

/** Decides when {@code exec --once} stops waiting for the leadership, and why. Pure functions. */
record WaitRules(String election, OnceOptions options) {

  /** The part of the default timeout that allows for connecting to the store. */
  private static final Duration CONNECT_ALLOWANCE = Duration.ofSeconds(10);

  /**
   * How long the store must refuse calls before the wait ends, because a database also refuses them
   * for a moment during a switchover.
   */
  private static final Duration REFUSAL_TIMEOUT = Duration.ofSeconds(3);

  /**
   * What the wait has shown so far. All times are on the monotonic clock.
   *
   * @param lastAcceptedAt the last time at which the store was not refusing this node. A refusal
   *     because of a recovery does not count
   */
  record Progress(long startedAt, long now, long lastAcceptedAt, boolean sawRecovery) {

    static Progress startingAt(long now) {
      return new Progress(now, now, now, /* sawRecovery= */ false);
    }

    Progress after(SessionView session, long at) {
      boolean isRefused = session.refusal().isPresent() && !session.awaitsRecovery();
      return new Progress(
          startedAt, at, isRefused ? lastAcceptedAt : at, sawRecovery || session.awaitsRecovery());
    }
  }

  record GiveUp(int exitCode, String reason) {}

  /**
   * Returns why the command should give up, or empty if it should keep waiting.
   *
   * @param lease the longest lease among this node and the leaders that it has seen
   */
  Optional<GiveUp> check(
      Progress progress,
      String node,
      SessionView session,
      Optional<ElectionView> latest,
      Duration lease) {
    if (progress.now() - progress.lastAcceptedAt() >= REFUSAL_TIMEOUT.toNanos()) {
      return session.refusal().map(cause -> new GiveUp(ExitCode.UNAVAILABLE, cause));
    }
    // Without --timeout, the wait allows one lease, and two more once the store has responded: a
    // dead leader can block this node's name for a lease, and the election for another. A recovery
    // takes up to two more leases.
    int leases = progress.sawRecovery() ? 5 : latest.isPresent() ? 3 : 1;
    Duration timeout = options.timeout().orElse(CONNECT_ALLOWANCE.plus(lease.multipliedBy(leases)));
    if (progress.now() - progress.startedAt() < timeout.toNanos()) {
      return Optional.empty();
    }
    GiveUp cause =
        latest
            .filter(view ->
                session.refusal().isEmpty() && progress.now() - view.seenAt() <= lease.toNanos())
            .map(view -> notElected(view, node))
            .orElseGet(() -> unavailable(session));
    return Optional.of(
        new GiveUp(
            cause.exitCode(), "Gave up after " + timeout.toSeconds() + " s. " + cause.reason()));
  }

  private static GiveUp unavailable(SessionView session) {
    // The recovery's instructions are left out, because cron mails this message for every run, and
    // they may be outdated when it is read.
    return new GiveUp(
        ExitCode.UNAVAILABLE,
        session
            .recovery()
            .map(summary ->
                summary + " If no other node runs, --timeout must cover the whole recovery.")
            .orElse("The store cannot be used: " + session.refusal().orElse(session.detail())));
  }

  private GiveUp notElected(ElectionView view, String node) {
    if (view.directives().isDrained(node)) {
      return new GiveUp(
          ExitCode.TIMED_OUT,
          "This node's name is drained. End that with 'primacy undrain %s --reason maintenance-done'"
              .formatted(node));
    }
    Optional<String> holder = view.leader().map(Holder::node);
    // The conflict code does not apply with --no-wait: a live leader would have made the run skip,
    // so a timeout means that something is wrong.
    int code =
        options
            .conflictCode()
            .filter(_ -> holder.isPresent() && !options.noWait())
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
