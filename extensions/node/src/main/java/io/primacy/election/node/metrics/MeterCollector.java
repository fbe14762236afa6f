package io.primacy.election.node.metrics;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.config.NamingConvention;
import io.micrometer.prometheusmetrics.PrometheusNamingConvention;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.List;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts the meters of a plain registry for Prometheus, at each scrape.
 *
 * <p>Micrometer's Prometheus registry does the same, but keeps several copies of each meter's
 * labels between scrapes. With some forty meters for each election, those copies would be a third
 * of a node's heap.
 */
record MeterCollector(MeterRegistry registry) implements MultiCollector {

  private static final NamingConvention NAMING = new PrometheusNamingConvention();

  @Override
  public MetricSnapshots collect() {
    return new MetricSnapshots(
        registry.getMeters().stream()
            .collect(Collectors.groupingBy(meter -> meter.getId().getName()))
            .values()
            .stream()
            .flatMap(meters -> new Family(meters).snapshots())
            .toList());
  }

  /** The meters with one name, which all have the same type. */
  private record Family(List<Meter> meters) {

    Stream<MetricSnapshot> snapshots() {
      return switch (meters.getFirst()) {
        case Gauge _ -> Stream.of(gauge("", meter -> ((Gauge) meter).value()));
        case Counter _ -> Stream.of(counter(meter -> ((Counter) meter).count()));
        case FunctionCounter _ -> Stream.of(counter(meter -> ((FunctionCounter) meter).count()));
        case Timer _ ->
            Stream.of(
                summary(
                    meter -> ((Timer) meter).count(), meter -> ((Timer) meter).totalTime(SECONDS)),
                gauge("_max", meter -> ((Timer) meter).max(SECONDS)));
        case FunctionTimer _ ->
            Stream.of(
                summary(
                    meter -> ((FunctionTimer) meter).count(),
                    meter -> ((FunctionTimer) meter).totalTime(SECONDS)));
        case Meter other -> throw new IllegalStateException("Cannot convert " + other.getId());
      };
    }

    private MetricSnapshot gauge(String suffix, ToDoubleFunction<Meter> value) {
      GaugeSnapshot.Builder family = GaugeSnapshot.builder().name(name() + suffix).help(help());
      for (Meter meter : meters) {
        family.dataPoint(
            GaugeDataPointSnapshot.builder()
                .labels(labels(meter))
                .value(value.applyAsDouble(meter))
                .build());
      }
      return family.build();
    }

    private MetricSnapshot counter(ToDoubleFunction<Meter> count) {
      CounterSnapshot.Builder family = CounterSnapshot.builder().name(name()).help(help());
      for (Meter meter : meters) {
        family.dataPoint(
            CounterDataPointSnapshot.builder()
                .labels(labels(meter))
                .value(count.applyAsDouble(meter))
                .build());
      }
      return family.build();
    }

    private MetricSnapshot summary(ToDoubleFunction<Meter> count, ToDoubleFunction<Meter> sum) {
      SummarySnapshot.Builder family = SummarySnapshot.builder().name(name()).help(help());
      for (Meter meter : meters) {
        family.dataPoint(
            SummaryDataPointSnapshot.builder()
                .labels(labels(meter))
                .count((long) count.applyAsDouble(meter))
                .sum(sum.applyAsDouble(meter))
                .build());
      }
      return family.build();
    }

    private String name() {
      return meters.getFirst().getId().getConventionName(NAMING);
    }

    private String help() {
      return Objects.requireNonNullElse(meters.getFirst().getId().getDescription(), "");
    }

    private static Labels labels(Meter meter) {
      List<Tag> tags = meter.getId().getTags();
      return Labels.of(
          tags.stream().map(Tag::getKey).toList(), tags.stream().map(Tag::getValue).toList());
    }
  }
}
