package io.primacy.election.tck.internal.history;

import io.primacy.election.tck.internal.history.Event.Kind;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Thins out samples of {@code isHeld()}. In a series of equal results for one leadership, only the
 * first and the last matter, because they delimit the period in which it was provably held.
 *
 * <p>Which sample is the last becomes known only with the next different result, and a killed
 * process never gets that far. One sample per interval is therefore passed on anyway.
 */
public final class SampleFilter {

  private final long everyNanos;
  private final Consumer<Event> target;
  private final Map<String, Run> runs = new HashMap<>();

  /** A series of equal results, with the last sample that was passed on and the last one seen. */
  private record Run(Kind kind, Event written, Event latest) {}

  /**
   * Creates a filter.
   *
   * @param everyNanos the interval after which an unchanged result is passed on
   * @param target receives the remaining samples
   */
  public SampleFilter(long everyNanos, Consumer<Event> target) {
    this.everyNanos = everyNanos;
    this.target = target;
  }

  /** Adds a sample of kind {@link Kind#HELD} or {@link Kind#NOT_HELD}. */
  public void add(Event sample) {
    String leadership = sample.member() + "/" + sample.election() + "/" + sample.token();
    Run run = runs.get(leadership);
    if (run != null && run.kind != sample.kind()) {
      flush(run);
      run = null;
    }
    if (run == null || sample.begin() - run.written.begin() >= everyNanos) {
      target.accept(sample);
      runs.put(leadership, new Run(sample.kind(), sample, sample));
    } else {
      runs.put(leadership, new Run(run.kind, run.written, sample));
    }
  }

  /** Passes on the latest sample of each leadership. */
  public void flush() {
    runs.replaceAll((leadership, run) -> {
      flush(run);
      return new Run(run.kind, run.latest, run.latest);
    });
  }

  private void flush(Run run) {
    if (!run.latest.equals(run.written)) {
      target.accept(run.latest);
    }
  }
}
