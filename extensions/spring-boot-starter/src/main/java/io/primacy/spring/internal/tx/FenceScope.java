package io.primacy.spring.internal.tx;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.FencedConnection;
import io.primacy.fence.jdbc.FencedDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.DataAccessException;
import org.springframework.transaction.TransactionException;

/**
 * One call of a fenced method. The scope is bound to the thread while the method runs, and tells
 * each {@link FencedConnection} which tokens to check: one {@link FenceEntry} for this method's
 * election, and one for each other election whose fenced method is further up the stack. The
 * connections report rejections and lost connections back to the scope, which throws {@link
 * NotLeadingException} if the fence was the cause.
 */
public final class FenceScope implements FencedConnection.Caller {

  /**
   * The fence that a leadership has entered by storing its token, and the reporter of its
   * rejections.
   */
  record Fence(FenceEntry entry, FenceStop rejectionReporter) {}

  private static final ThreadLocal<@Nullable FenceScope> CURRENT = new ThreadLocal<>();

  /*
   * This must be a single instance, because nested connection wrappers recognize each other by it.
   */
  private static final Supplier<FencedConnection.@Nullable Caller> CALLER = FenceScope::caller;

  /* Bounds the search, because a chain of causes can be circular. */
  private static final int MAX_CAUSES = 20;

  private final Leadership leadership;
  private final @Nullable Fence fence;
  private final boolean isStrict;
  private final BooleanSupplier isAwaited;
  private final Consumer<String> warnings;
  private final @Nullable FenceScope outer = CURRENT.get(); // May belong to another election.
  private final List<FenceEntry> entries = new ArrayList<>();

  private volatile boolean hasLostConnection;
  private volatile boolean mayHaveCommitted;
  private volatile @Nullable NotLeadingException lastRefusal;

  /**
   * @param fence null if development or a test uses a database such as H2
   * @param isStrict whether the method has {@code fenced = true}
   * @param isAwaited whether the method may write although its leadership is over; see {@link
   *     FenceLease}
   */
  FenceScope(
      Leadership leadership,
      @Nullable Fence fence,
      boolean isStrict,
      BooleanSupplier isAwaited,
      Consumer<String> warnings) {
    this.isStrict = isStrict || (outer != null && outer.isStrict);
    this.leadership = leadership;
    this.fence = fence;
    this.isAwaited = isAwaited;
    this.warnings = warnings;
    if (outer != null) {
      entries.addAll(outer.entries);
    }
    if (fence != null && !entries.contains(fence.entry)) {
      entries.add(fence.entry);
    }
  }

  static @Nullable FenceScope current() {
    return CURRENT.get();
  }

  /** Returns whether this thread works for a method of this leadership that is still awaited. */
  static boolean mayWriteLate(Leadership ended) {
    FenceScope innermost = CURRENT.get();
    return innermost != null
        && !innermost.isStrict
        && Stream.iterate(innermost, Objects::nonNull, scope -> scope.outer)
            .filter(scope -> scope.leadership.election().equals(ended.election()))
            .filter(scope -> scope.leadership.token().equals(ended.token()))
            .anyMatch(scope -> scope.isAwaited.getAsBoolean());
  }

  private static FencedConnection.@Nullable Caller caller() {
    FenceScope scope = CURRENT.get();
    return scope == null || scope.fence == null ? null : scope;
  }

  /** Fences a connection whenever a fenced method uses it. */
  static FencedConnection wrap(Connection connection) {
    return FencedDataSource.wrap(connection, CALLER);
  }

  /**
   * Runs a task outside any scope. This is for Primacy's own statements, which are not the work of
   * this thread's fenced method.
   */
  public static void runOutside(Runnable task) {
    FenceScope scope = CURRENT.get();
    CURRENT.set(null);
    try {
      task.run();
    } finally {
      CURRENT.set(scope);
    }
  }

  @Nullable Object call(Callable<@Nullable Object> method) throws Exception {
    CURRENT.set(this);
    try {
      return method.call();
    } catch (Exception e) {
      throw translate(e);
    } finally {
      CURRENT.set(outer);
    }
  }

  /** Returns a {@link NotLeadingException} if the fence caused the failure, or else the failure. */
  private Exception translate(Exception failure) {
    if (fence != null && hasLostConnection) {
      return fence.rejectionReporter.afterLostConnection(leadership, failure, mayHaveCommitted);
    }
    // Unwraps the fence's refusal, because JPA and MyBatis wrap whatever a connection throws. The
    // application's own exceptions are left as they are.
    Throwable cause = failure;
    for (int i = 0; i < MAX_CAUSES && cause != null && isDataAccessFailure(failure); i++) {
      if (cause instanceof NotLeadingException refusal && refusal.equals(lastRefusal)) {
        return refusal;
      }
      cause = cause.getCause();
    }
    return failure;
  }

  private static boolean isDataAccessFailure(Exception failure) {
    return failure instanceof DataAccessException || failure instanceof TransactionException;
  }

  /** Checks the leases of this method and of those that called it. */
  void requireLeases() {
    for (FenceScope scope = this; scope != null; scope = scope.outer) {
      if (!scope.isHeld()) {
        NotLeadingException ended =
            NotLeadingException.during(scope.leadership.election(), scope.leadership.token());
        throw scope.fence == null
            ? ended
            : scope.fence.rejectionReporter.reportRejection(scope.leadership, ended);
      }
    }
  }

  boolean isHeld() {
    return leadership.isHeld() || mayWriteLate(leadership);
  }

  boolean hasFence() {
    return fence != null;
  }

  /** Returns whether this method, or one that has called it, has {@code fenced = true}. */
  boolean isStrict() {
    return isStrict;
  }

  @Override
  public boolean ignoresOtherDatabases() {
    return !isStrict;
  }

  @Override
  public List<FenceEntry> entries() {
    return entries;
  }

  /*
   * The token check is mandatory only for transactions of the default transaction manager, where
   * ManagedTransactions enforces it.
   */
  @Override
  public boolean requiresGuard() {
    return false;
  }

  /*
   * Throws an unchecked exception instead of returning an SQLException, so that code which retries
   * or skips after an SQL error does not carry on.
   */
  @Override
  public SQLException refusal(FenceEntry entry, Exception reason) {
    NotLeadingException refusal = reportRejection(entry, reason);
    lastRefusal = refusal;
    throw refusal;
  }

  private NotLeadingException reportRejection(FenceEntry entry, Exception reason) {
    return fence != null && fence.entry.equals(entry)
        ? fence.rejectionReporter.reportRejection(leadership, reason)
        : requireNonNull(outer).reportRejection(entry, reason);
  }

  @Override
  public void unfenced(String warning) {
    if (isStrict) {
      warnings.accept(warning);
    }
  }

  @Override
  public void lostConnection(boolean duringCommit) {
    for (FenceScope scope = this; scope != null; scope = scope.outer) {
      scope.hasLostConnection = true;
      if (duringCommit) {
        scope.mayHaveCommitted = true;
      }
    }
  }
}
