package io.primacy.election.service.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.primacy.election.Elections;
import io.primacy.election.LockUsage;
import io.primacy.election.spi.Registration;
import java.time.Duration;

/**
 * Registers four meters for each named set of locks (see {@link Elections#locks}) when the node
 * first uses it. Keys and owners are never labels, because there is no limit to their number.
 */
final class LockMeters {

  private final MeterRegistry registry;
  private final Tags labels;
  private boolean closed; // Guarded by this.

  private LockMeters(MeterRegistry registry, Tags labels) {
    this.registry = registry;
    this.labels = labels;
  }

  /**
   * Registers meters for each set of locks until the returned registration is closed. The caller is
   * responsible for removing the meters.
   */
  static Registration observe(Elections elections, MeterRegistry registry, Tags labels) {
    LockMeters meters = new LockMeters(registry, labels);
    Registration observing = elections.observeLocks(meters::register);
    return () -> {
      observing.close();
      meters.close();
    };
  }

  private synchronized void close() {
    closed = true;
  }

  private synchronized void register(LockUsage usage) {
    if (closed) {
      return;
    }
    Tags setLabels = labels.and("set", usage.set());
    Gauge.builder("primacy.locks.holders", usage::holders)
        .tags(setLabels)
        .description("How many locks of the set this node holds.")
        .register(registry);
    Gauge.builder("primacy.locks.waiters", usage::waiters)
        .tags(setLabels)
        .description("How many requests on this node wait for a lock of the set.")
        .register(registry);
    Gauge.builder("primacy.locks.oldest.holder", () -> seconds(usage.oldestHolder()))
        .tags(setLabels)
        .baseUnit("seconds")
        .description("How long this node has held its oldest lock of the set.")
        .register(registry);
    Gauge.builder("primacy.locks.oldest.waiter", () -> seconds(usage.oldestWaiter()))
        .tags(setLabels)
        .baseUnit("seconds")
        .description("How long the oldest request on this node has waited for a lock of the set.")
        .register(registry);
  }

  private static double seconds(Duration time) {
    return time.toNanos() / 1e9;
  }
}
