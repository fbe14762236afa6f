package io.primacy.election.service.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.primacy.election.Elections;
import io.primacy.election.VoterGroup;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The meters for the store's disk usage, its voters and this process's certificate. Unknown values
 * are NaN, so that alerts ignore them.
 */
record StoreMeters(Elections elections, Tags labels) implements MeterBinder {

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder(
            "primacy.store.used", () -> elections.storeStatus().storageUsed().orElse(Double.NaN))
        .tags(labels)
        .baseUnit("ratio")
        .description("The fraction of the storage limit that all records use.")
        .register(registry);
    Gauge.builder("primacy.store.certificate.remaining", this::certificateSeconds)
        .tags(labels)
        .baseUnit("seconds")
        .description("The time until this process's certificate for the store expires.")
        .register(registry);
    Gauge.builder("primacy.store.voters.unavailable", () -> unavailable(elections.voters()))
        .tags(labels)
        .description("The voters of an embedded store that do not answer or are not up to date.")
        .register(registry);
  }

  /** Counts the unavailable voters. Returns NaN instead of 0 unless all groups are known. */
  static double unavailable(List<VoterGroup> groups) {
    int unavailable = groups.stream().mapToInt(VoterGroup::unavailable).sum();
    boolean isKnown = !groups.isEmpty() && groups.stream().allMatch(VoterGroup::isKnown);
    return unavailable > 0 || isKnown ? unavailable : Double.NaN;
  }

  private double certificateSeconds() {
    return elections
        .storeStatus()
        .certificateExpiry()
        .map(expiry -> (double) Duration.between(Instant.now(), expiry).toSeconds())
        .orElse(Double.NaN);
  }
}
