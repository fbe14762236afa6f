package io.primacy.election.node.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.primacy.election.Contender;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.metrics.ElectionMetrics;

/**
 * The metrics of a node and its JVM, in the text format of Prometheus. Reading them runs no code of
 * the application. docs/reference/metrics.md lists the names.
 */
public final class NodeMetrics implements NodeExtension {

  private static final String OPEN_METRICS = "application/openmetrics-text";
  private static final String OPEN_METRICS_TYPE = OPEN_METRICS + "; version=1.0.0; charset=utf-8";
  private static final String TEXT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final MeterRegistry electionMeters = new SimpleMeterRegistry();
  private final ElectionMetrics electionMetrics = new ElectionMetrics(electionMeters);
  private final JvmGcMetrics gcMetrics = new JvmGcMetrics();

  /** All metrics as text. */
  public record Scrape(String contentType, String text) {}

  /**
   * Reads all metrics.
   *
   * @param accept the HTTP {@code Accept} header, which selects OpenMetrics or the older text
   *     format
   */
  public Scrape scrape(String accept) {
    String type = accept.contains(OPEN_METRICS) ? OPEN_METRICS_TYPE : TEXT_TYPE;
    return new Scrape(type, registry.scrape(type));
  }

  @Override
  public void open(NodeStatus node) {
    var config = node.elections().config();
    registry.config().commonTags("namespace", config.namespace(), "node", config.node());
    electionMetrics.open(node);
    registry.getPrometheusRegistry().register(new MeterCollector(electionMeters));
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    gcMetrics.bindTo(registry);
  }

  @Override
  public Contender wrap(String election, Contender contender) {
    return electionMetrics.wrap(election, contender);
  }

  @Override
  public void phaseChanged(String election, LifecycleState before, LifecycleState now) {
    electionMetrics.phaseChanged(election, before, now);
  }

  @Override
  public void close() {
    electionMetrics.close();
    gcMetrics.close();
    electionMeters.close();
    registry.close();
  }
}
