package io.primacy.election.service.health;

import java.time.Duration;
import java.time.Instant;

/**
 * Checks whether this node is able to lead. Register it as a {@link NamedCheck}.
 *
 * <p>Called by one thread at a time. It may block, but must return when it is interrupted: until it
 * returns, it is not called again and counts as failed.
 */
@FunctionalInterface
public interface HealthCheck extends AutoCloseable {

  /**
   * Performs the check.
   *
   * @param limit the time after which the check counts as failed and its thread is interrupted
   * @throws Exception to fail the check, with the exception's message as the reason
   */
  Result check(Duration limit) throws Exception;

  /** Releases the check's resources. Called once, on any thread, possibly during a check. */
  @Override
  default void close() {}

  /**
   * The result of a check.
   *
   * @param healthy whether this node is fit to lead, as far as this check can tell
   * @param detail a short phrase such as "1.2 GiB free, needs 5 GiB", truncated to {@value
   *     #LONGEST} characters. Everyone who can read the election record sees it, so it must not
   *     contain secrets
   */
  public record Result(boolean healthy, String detail) {

    /** The maximum length of a detail. */
    public static final int LONGEST = 500;

    public Result {
      detail = detail.length() <= LONGEST ? detail : detail.substring(0, LONGEST);
    }

    /** Returns a result that lets this node lead, as far as the check can tell. */
    public static Result healthy(String detail) {
      return new Result(/* healthy= */ true, detail);
    }

    /** Returns a result that marks this node as unfit to lead, for the given reason. */
    public static Result unhealthy(String detail) {
      return new Result(/* healthy= */ false, detail);
    }
  }

  /**
   * The current status of a check.
   *
   * @param name the name that operators see
   * @param healthy whether the check lets this node lead; damped as its {@link Schedule} specifies,
   *     and false until the first result
   * @param detail the latest result, for display
   * @param since the wall-clock time at which {@code healthy} last changed, for display
   */
  public record Status(String name, boolean healthy, String detail, Instant since) {}
}
