package com.example.hotcold;

import com.google.inject.AbstractModule;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.metrics.ElectionMetrics;
import io.primacy.guice.PrimacyBinder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves the metrics for Prometheus. Copy it as docs/operate/production.md describes. */
final class MetricsModule extends AbstractModule {
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  @Override
  protected void configure() {
    PrimacyBinder primacy = PrimacyBinder.newBinder(binder());
    primacy.addExtension().toInstance(new ElectionMetrics(registry));
    primacy
        .addExtension()
        .toInstance(new Endpoint()); // Or serve the registry from your own server.
  }

  private final class Endpoint implements NodeExtension {
    // With the default single thread, one silent client would block all others.
    private final ExecutorService threads = Executors.newFixedThreadPool(8);
    private volatile HttpServer server;

    @Override
    public void open(NodeStatus status) {
      try {
        server =
            HttpServer.create(new InetSocketAddress(Integer.getInteger("metrics.port", 9440)), 0);
      } catch (IOException e) {
        throw new UncheckedIOException("Cannot listen at metrics.port", e);
      }
      server.createContext("/metrics", this::answer);
      server.setExecutor(threads);
      server.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
      try (exchange) {
        exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
        exchange.sendResponseHeaders(200, 0);
        registry.scrape(exchange.getResponseBody());
      }
    }

    @Override
    public void close() {
      if (server != null) {
        server.stop(0);
      }
      threads.shutdownNow();
    }
  }
}
