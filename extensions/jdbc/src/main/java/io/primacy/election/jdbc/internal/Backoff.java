package io.primacy.election.jdbc.internal;

import io.primacy.election.internal.stores.ReconnectPause;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Decides how long a thread waits before it reconnects. Confined to that thread. */
public final class Backoff {

  private final ReconnectPause afterFailure = new ReconnectPause(Duration.ofMillis(200));

  /* A rejected login waits much longer, because repeated attempts can lock an account. */
  private final ReconnectPause afterWrongLogin = new ReconnectPause(Duration.ofSeconds(10));

  private final Predicate<SQLException> isWrongLogin;

  /**
   * @param isWrongLogin whether the server rejected the user or the password
   */
  public Backoff(Predicate<SQLException> isWrongLogin) {
    this.isWrongLogin = isWrongLogin;
  }

  /**
   * Waits after a failure.
   *
   * @param mayHaveLease whether this node can lose a leadership while it waits, in which case the
   *     delay does not grow
   * @param isClosed stops the wait; the caller must unpark the thread after changing it
   */
  public void await(Exception failure, boolean mayHaveLease, BooleanSupplier isClosed) {
    long now = System.nanoTime();
    long deadline = now + begin(failure, mayHaveLease, now).toNanos();
    while (!isClosed.getAsBoolean() && deadline - System.nanoTime() > 0) {
      LockSupport.parkNanos(deadline - System.nanoTime());
    }
  }

  /**
   * Records a failure like {@link #await}, but returns the delay from {@code now} instead of
   * waiting.
   */
  public Duration begin(Exception failure, boolean mayHaveLease, long now) {
    boolean loginRejected = failure instanceof SQLException e && isWrongLogin.test(e);
    return (loginRejected ? afterWrongLogin : afterFailure).begin(now, mayHaveLease);
  }
}
