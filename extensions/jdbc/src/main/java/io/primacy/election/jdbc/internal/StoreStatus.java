package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.BackendException;
import java.util.Optional;

/** The database's last known status, used to explain calls that time out. Thread-safe. */
public final class StoreStatus {

  private final String title;
  private volatile String text;
  private volatile Optional<BackendException> refusal = Optional.empty();

  /**
   * @param title the name of the database in messages
   */
  public StoreStatus(String title) {
    this.title = title;
    this.text = title + " has not answered yet";
  }

  /** Returns the most likely reason why a call has no answer. */
  public String text() {
    return text;
  }

  /** Replaces the {@link #text}. */
  public void report(String reason) {
    text = reason;
  }

  /** Returns why the last connection was refused. Cleared when the next attempt begins. */
  public Optional<BackendException> refusal() {
    return refusal;
  }

  void clearRefusal() {
    refusal = Optional.empty();
  }

  void recordRefusal(BackendException failure) {
    refusal = Optional.of(failure);
  }

  /** Records that the server is reachable and usable, so that a later timeout means it is slow. */
  void markUsable() {
    report(title + " is responding slowly");
  }

  <E extends RuntimeException> E reportFailure(E failure) {
    report(String.valueOf(failure.getMessage()));
    return failure;
  }
}
