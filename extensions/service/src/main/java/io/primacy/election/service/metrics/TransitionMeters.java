package io.primacy.election.service.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.primacy.election.ElectionObserver;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Transition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Counts the changes of leader in one election, and measures the time without a leader. Changes
 * that are already in the record when it is first seen are not counted.
 */
final class TransitionMeters implements ElectionObserver {

  private static final String OTHER = "other";
  private static final List<String> CAUSES =
      List.of(
          "claim",
          "release",
          "transfer",
          "handover",
          "step-down",
          "withdraw",
          "drain",
          "failback",
          "repair",
          "recovery",
          OTHER);

  private final MeterRegistry registry;
  private final Tags tags;
  private final LongSupplier nanoClock;
  private final Function<ElectionView, OptionalLong> leaderSilenceMillis;
  private final Counter totalLeaderlessSeconds;

  // These two fields are used only by changed().
  private List<Transition> knownTransitions = List.of();
  private boolean hasFirstView;

  // These two fields are written by changed(), and read by the gauge.
  private volatile OptionalLong noRecordedLeaderSince = OptionalLong.empty();
  private volatile Optional<ElectionView> latest = Optional.empty();

  /**
   * @param leaderSilenceMillis returns the milliseconds since the recorded leader last renewed its
   *     session; empty while that leader is alive
   */
  TransitionMeters(
      MeterRegistry registry,
      Tags tags,
      LongSupplier nanoClock,
      Function<ElectionView, OptionalLong> leaderSilenceMillis) {
    this.registry = registry;
    this.tags = tags;
    this.nanoClock = nanoClock;
    this.leaderSilenceMillis = leaderSilenceMillis;
    this.totalLeaderlessSeconds =
        Counter.builder("primacy.leaderless")
            .baseUnit("seconds")
            .description("The total time without a leader. Increases when the next leader begins.")
            .tags(tags)
            .register(registry);
    // Register all counters at 0, so that the first transition shows as an increase.
    CAUSES.forEach(this::getOrRegisterCounter);
    Gauge.builder("primacy.leader.absence", this::leaderAbsenceSeconds)
        .baseUnit("seconds")
        .description(
            "How long there has been no leader, as seen by this node: the record names none, or"
                + " the leader does not renew its session; 0 while there is one.")
        .tags(tags)
        .register(registry);
  }

  @Override
  public void changed(ElectionView view) {
    latest = Optional.of(view);
    if (view.leader().isPresent()) {
      noRecordedLeaderSince = OptionalLong.empty();
    } else if (noRecordedLeaderSince.isEmpty()) {
      noRecordedLeaderSince = OptionalLong.of(nanoClock.getAsLong());
    }
    // The record keeps only the last few transitions. Any that have dropped out were counted
    // earlier.
    List<Transition> listed = view.transitions();
    if (hasFirstView) {
      listed.stream()
          .filter(transition -> !knownTransitions.contains(transition))
          .forEach(this::count);
    }
    hasFirstView = true;
    knownTransitions = listed;
  }

  private void count(Transition transition) {
    // Unknown causes from a newer release share one label value, to bound the number of time
    // series.
    String cause = CAUSES.contains(transition.cause()) ? transition.cause() : OTHER;
    getOrRegisterCounter(cause).increment();
    transition.gapMillis().ifPresent(gap -> totalLeaderlessSeconds.increment(gap / 1e3));
  }

  private Counter getOrRegisterCounter(String cause) {
    return Counter.builder("primacy.transitions")
        .description("Changes of leader in the record, by cause.")
        .tags(tags.and("cause", cause))
        .register(registry);
  }

  /**
   * Returns how long the current period without a leader has lasted: since the record has named no
   * leader, or else since the last renewal of a dead leader.
   */
  private double leaderAbsenceSeconds() {
    OptionalLong since = noRecordedLeaderSince;
    return since.isPresent()
        ? (nanoClock.getAsLong() - since.getAsLong()) / 1e9
        : latest.map(leaderSilenceMillis).orElse(OptionalLong.empty()).orElse(0) / 1e3;
  }
}
