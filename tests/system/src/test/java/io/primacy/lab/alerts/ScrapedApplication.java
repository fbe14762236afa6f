package io.primacy.lab.alerts;

import com.sun.net.httpserver.HttpServer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.HeldLock;
import io.primacy.election.Locks;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.ServiceConfig;
import io.primacy.election.service.metrics.ElectionMetrics;
import io.primacy.lab.cluster.Pause;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/** A service with metrics, a component that is slow to start, and flows that share one lock. */
public final class ScrapedApplication implements Component {

  private static final Duration START = Duration.ofSeconds(40);

  /** Arguments: ZooKeeper's address, namespace, node, port, and a file that makes a flow hang. */
  public static void main(String[] args) throws Exception {
    Properties properties = new Properties();
    properties.setProperty("primacy.election.provider", "zookeeper");
    properties.setProperty("primacy.election.zookeeper.connect", args[0]);
    properties.setProperty("primacy.election.namespace", args[1]);
    properties.setProperty("primacy.election.node", args[2]);
    properties.setProperty("primacy.elections", "ledger");
    ServiceConfig config =
        ServiceConfig.parse(properties, InstalledBackends.providers().get("zookeeper"));
    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    Elections elections = Elections.open(config.elections());
    ElectionService.builder(elections)
        .configure(config)
        .components("ledger", new ScrapedApplication())
        .extension(new ElectionMetrics(registry))
        .build()
        .start();
    serve(registry, Integer.parseInt(args[3]));
    runFlows(elections.locks("accounts"), Path.of(args[4]));
  }

  private static void serve(PrometheusMeterRegistry registry, int port) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext(
        "/metrics",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4");
            exchange.sendResponseHeaders(200, 0);
            registry.scrape(exchange.getResponseBody());
          }
        });
    server.start();
  }

  private static void runFlows(Locks accounts, Path hang) throws InterruptedException {
    while (true) {
      Optional<HeldLock> lock = accounts.tryLock(Set.of("busy"), "flow", Duration.ofSeconds(5));
      do {
        Pause.take(Duration.ofSeconds(2));
      } while (lock.isPresent() && Files.exists(hang));
      lock.ifPresent(HeldLock::close);
    }
  }

  @Override
  public String name() {
    return "bookkeeper";
  }

  @Override
  public void start(Activation activation) throws InterruptedException {
    Pause.take(START);
  }

  @Override
  public void stop(Activation activation, EndReason reason) {}
}
