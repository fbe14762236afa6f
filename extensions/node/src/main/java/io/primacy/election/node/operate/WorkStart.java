package io.primacy.election.node.operate;

import io.primacy.election.ElectionView;
import io.primacy.election.FencingToken;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.run.NodeCommand;
import io.primacy.election.service.internal.ElectionSnapshot;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import picocli.CommandLine.Option;

/**
 * The result of waiting for a new leader's work to start after a handover.
 *
 * @param millis how long the command waited for this result
 * @param reason why the work failed, if the node has published that
 * @param isProgram whether the node runs a program under {@code exec}
 */
record WorkStart(
    String node, Result result, long millis, Optional<String> reason, boolean isProgram) {

  enum Result {
    ACTIVE,
    /** The program of {@code exec --once} has already run and succeeded. */
    FINISHED,
    /** The work is still starting. As a final result, this means that the wait timed out. */
    STARTING,
    /** The leadership ended before the work was seen to be active. */
    FAILED,
    /** The node lost the election while a drill let it work. */
    ENDED,
    /** The node does not publish the state of its work. */
    UNKNOWN
  }

  boolean isBad() {
    return result == Result.STARTING || result == Result.FAILED || result == Result.ENDED;
  }

  boolean hasRun() {
    return result == Result.ACTIVE || result == Result.FINISHED;
  }

  /**
   * Returns the result for JSON. A finished run counts as active, so that the output does not
   * depend on how quickly the run ends.
   */
  String jsonResult() {
    return Json.enumName(hasRun() ? Result.ACTIVE : result);
  }

  String describe() {
    return switch (result) {
      case ACTIVE ->
          "The work of "
              + node
              + " is active after "
              + millis
              + " ms."
              + (isProgram
                  ? " Unless it sets exec.ready, this only means that its program was launched."
                  : "");
      case FINISHED -> "The program of " + node + " has run once and succeeded.";
      case ENDED ->
          node + " lost the election after " + millis + " ms" + reasonSuffix() + ". See its log.";
      case STARTING -> "The work of " + node + " is still starting after " + millis + " ms.";
      case FAILED ->
          "The work of "
              + node
              + " did not become active: its leadership ended after "
              + millis
              + " ms"
              + reasonSuffix()
              + ".";
      case UNKNOWN ->
          "Not checked: whether the work of "
              + node
              + " has started, because that node does not publish it.";
    };
  }

  /**
   * Determines the result for the first leadership whose token is above {@code afterToken}.
   *
   * @param target only a leadership of this node counts; empty for any
   */
  static WorkStart of(
      ElectionSnapshot election, long afterToken, Optional<String> target, long millis) {
    ElectionView view = election.view();
    Optional<ElectionView.Transition> elected =
        view.transitions().stream()
            .filter(each -> each.token().value() > afterToken && each.node().isPresent())
            .filter(each -> target.isEmpty() || each.node().equals(target))
            .findFirst();
    String node =
        elected.flatMap(ElectionView.Transition::node).or(() -> target).orElse("the new leader");
    Result result;
    if (elected.isEmpty()) {
      // The read may be too old to show the new leadership, so keep waiting if the record exists.
      result = view.exists() ? Result.STARTING : Result.FAILED;
    } else if (election
        .details()
        .finished()
        .equals(OptionalLong.of(elected.get().token().value()))) {
      result = Result.FINISHED;
    } else if (!election.isLed() || !view.token().equals(Optional.of(elected.get().token()))) {
      result = Result.FAILED;
    } else {
      result =
          election
              .work()
              .map(WorkStart::result)
              .orElse(view.confirmed() ? Result.UNKNOWN : Result.STARTING);
    }
    return new WorkStart(
        node,
        result,
        millis,
        // The reason is a failed health check, or else the error that ended this leadership.
        failedHealthChecks(view, node)
            .or(() ->
                view.candidate(node)
                    .flatMap(election::failure)
                    .filter(_ ->
                        elected
                            .filter(start ->
                                election.details().failedTokens().contains(start.token().value()))
                            .isPresent())
                    .map(WorkFailure::error)),
        view.candidate(node).filter(NodeCommand.EXEC::isOriginOf).isPresent());
  }

  /**
   * Returns the result after the node has led for a while: {@code ENDED} if it lost the election
   * other than by failback, and otherwise unchanged.
   */
  WorkStart afterLeading(Duration held, ElectionView before, ElectionView now) {
    boolean lost =
        now.transitions().stream()
            .filter(each -> !before.transitions().contains(each))
            .anyMatch(
                each -> each.from().equals(Optional.of(node)) && !each.cause().equals("failback"));
    return lost
        ? new WorkStart(
            node, Result.ENDED, millis + held.toMillis(), failedHealthChecks(now, node), isProgram)
        : this;
  }

  private static Optional<String> failedHealthChecks(ElectionView view, String node) {
    return view.candidate(node).flatMap(SuccessionPreview::failedHealthChecks);
  }

  private String reasonSuffix() {
    return reason.map(text -> " (" + text + ")").orElse("");
  }

  /*
   * Stopping work counts as starting, because a failed start is over only when its partly started
   * work has stopped.
   */
  private static Result result(WorkState work) {
    return work == WorkState.ACTIVE ? Result.ACTIVE : Result.STARTING;
  }

  /**
   * The option {@code --start-timeout}, and the wait that it limits. Nodes enforce their own start
   * limits, so this timeout is a last resort.
   */
  static final class Waiter {
    private static final int MAX_TIMEOUT_SECONDS = 86_400;

    @Option(
        names = "--start-timeout",
        paramLabel = "SECONDS",
        converter = Seconds.class,
        defaultValue = "10m",
        description =
            "How long to wait while the new leader reports that its work is starting; 0 does not"
                + " check the work. Default: ${DEFAULT-VALUE}.")
    private int timeout;

    /** Creates a waiter for a command that declares the option itself, with another default. */
    static Waiter within(int seconds) {
      Waiter waiter = new Waiter();
      waiter.timeout = seconds;
      return waiter;
    }

    void check(CommandOptions options) {
      if (timeout < 0 || timeout > MAX_TIMEOUT_SECONDS) {
        throw options.usageError(
            "--start-timeout " + timeout + ": write 0 to " + MAX_TIMEOUT_SECONDS + " seconds.");
      }
    }

    /**
     * Polls until the new leader's work is active or has failed.
     *
     * @param before the election before the handover
     * @return empty if the operator does not want to wait
     */
    Optional<WorkStart> await(
        CommandOptions options,
        NamespaceConnection operator,
        ElectionView before,
        Optional<String> target)
        throws InterruptedException {
      long token = before.token().map(FencingToken::value).orElse(0L);
      return await(options, operator, before.election(), token, target);
    }

    /** Waits for the work of the first leadership after a token. */
    Optional<WorkStart> await(
        CommandOptions options,
        NamespaceConnection operator,
        String election,
        long token,
        Optional<String> target)
        throws InterruptedException {
      if (timeout == 0) {
        return Optional.empty();
      }
      Snapshots snapshots = operator.snapshots();
      long startNanos = System.nanoTime();
      boolean announced = false;
      while (true) {
        long millis = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
        WorkStart start = of(snapshots.election(election), token, target, millis);
        if (start.result() != Result.STARTING || millis >= timeout * 1_000L) {
          return Optional.of(start);
        }
        if (!announced && millis >= 2_000) {
          announced = true;
          options.printProgress(start.node() + " leads. Waiting for its work to start ...");
        }
        // Poll often at first, and less often the longer the start takes.
        Thread.sleep(Math.min(500, 20 + millis / 20));
      }
    }
  }
}
