package io.primacy.election.service.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.primacy.election.Shards;

/**
 * Registers four meters for a shard group, whatever the number of its shards. The alerts for shards
 * in docs/observability/alerts.yml use them.
 *
 * @param shards this node's membership in the group
 */
public record ShardMetrics(Shards shards) implements MeterBinder {

  @Override
  public void bindTo(MeterRegistry registry) {
    String group = shards.group().name();
    Gauge.builder("primacy.shards.owned", () -> shards.owned().size())
        .description("How many shards of the group this node owns.")
        .tag("group", group)
        .register(registry);
    Gauge.builder("primacy.shards.planned", () -> shards.planned().size())
        .description("How many shards of the group the plan assigns to this node.")
        .tag("group", group)
        .register(registry);
    Gauge.builder("primacy.shards.configured", () -> shards.group().weights().size())
        .description("How many shards the group has.")
        .tag("group", group)
        .register(registry);
    FunctionCounter.builder("primacy.shards.failures", shards, Shards::failures)
        .description("How often the work of a shard has failed on this node.")
        .tag("group", group)
        .register(registry);
  }
}
