package io.primacy.election.tck.internal.cluster;

import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.tck.internal.history.Event.Kind;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A contender that records each callback in the {@link RuleHistory}, and then runs the action that
 * the rule has set for that callback.
 */
public final class RecordingContender implements Contender {

  /** Code that a rule runs inside a callback. */
  public interface Action {
    void on(Leadership leadership) throws Exception;
  }

  private final String member;
  private final String election;
  private final RuleHistory history;
  private final List<Leadership> granted = new CopyOnWriteArrayList<>();
  private final List<EndReason> reasons = new CopyOnWriteArrayList<>();
  private volatile Action onGranted = leadership -> {};
  private volatile Action onRevoked = leadership -> {};

  RecordingContender(String member, String election, RuleHistory history) {
    this.member = member;
    this.election = election;
    this.history = history;
  }

  public void onGranted(Action action) {
    onGranted = action;
  }

  public void onRevoked(Action action) {
    onRevoked = action;
  }

  /** Returns all granted leaderships, oldest first. */
  public List<Leadership> granted() {
    return granted;
  }

  /** Returns the reason of the last {@code revoked} callback. */
  public Optional<EndReason> lastReason() {
    return reasons.isEmpty() ? Optional.empty() : Optional.of(reasons.getLast());
  }

  /** Returns the number of {@code revoked} callbacks. */
  public int revocations() {
    return reasons.size();
  }

  boolean wasGranted(Leadership leadership) {
    return granted.stream().anyMatch(known -> known.token().equals(leadership.token()));
  }

  @Override
  public void granted(Leadership leadership) throws Exception {
    long token = leadership.token().value();
    history.add(member, election, Kind.GRANTED, token, "");
    granted.add(leadership);
    try {
      onGranted.on(leadership);
    } finally {
      history.add(member, election, Kind.GRANTED_RETURNED, token, "");
    }
  }

  @Override
  public void revoked(Leadership leadership, EndReason reason) throws Exception {
    long token = leadership.token().value();
    history.add(member, election, Kind.REVOKED, token, reason.name());
    reasons.add(reason);
    try {
      onRevoked.on(leadership);
    } finally {
      history.add(member, election, Kind.REVOKED_RETURNED, token, "");
    }
  }
}
