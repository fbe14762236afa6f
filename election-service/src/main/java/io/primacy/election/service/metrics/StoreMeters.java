package io.primacy.election.service.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.primacy.election.Elections;
import java.time.Duration;
import java.time.Instant;

/**
 * The meters for the store's disk usage and this process's certificate. Unknown values are NaN, so
 * that alerts ignore them.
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
  }

  private double certificateSeconds() {
    return elections
        .storeStatus()
        .certificateExpiry()
        .map(expiry -> (double) Duration.between(Instant.now(), expiry).toSeconds())
        .orElse(Double.NaN);
  }
}
