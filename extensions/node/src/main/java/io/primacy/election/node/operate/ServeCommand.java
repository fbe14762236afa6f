package io.primacy.election.node.operate;

import io.primacy.election.ConfigurationException;
import io.primacy.election.node.config.HttpConfig;
import io.primacy.election.node.console.Json;
import io.primacy.election.node.http.StatusPageServer;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Serves the status page without joining an election. */
@Command(
    name = "serve",
    description = {
      "Serve the status page, without joining an election.",
      "Only reads the store. Runs until it is stopped with Ctrl-C. The page has no login."
    },
    mixinStandardHelpOptions = true)
public final class ServeCommand implements Callable<Integer> {

  private static final int MAX_PORT = 65_535;

  /**
   * How long a successful listing is reused. Listing a whole store is costly, and the result rarely
   * changes.
   */
  private static final Duration LIST_INTERVAL = Duration.ofSeconds(5);

  @Mixin private final CommandOptions options = new CommandOptions();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      defaultValue = "8440",
      description = "The TCP port. Default: ${DEFAULT-VALUE}.")
  private int port;

  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      defaultValue = "127.0.0.1",
      description =
          "The address to listen on; 0.0.0.0 means all interfaces. Default: ${DEFAULT-VALUE}.")
  private String bind = "";

  @Option(
      names = "--host-name",
      paramLabel = "NAME",
      description = "An additional host name under which browsers may open the page.")
  private List<String> hostNames = List.of();

  // Both guarded by this.
  private @Nullable CompletableFuture<List<String>> cachedNames;
  private long listedAt;

  @Override
  public Integer call() {
    if (port < 1 || port > MAX_PORT) {
      throw options.usageError("--port " + port + ": write a number from 1 to " + MAX_PORT + ".");
    }
    HttpConfig http = new HttpConfig(bind, port, hostNames);
    try (NamespaceConnection operator = options.namespaces().openSingle()) {
      if (operator.catalog().electionNames().isEmpty()) {
        options.warn(operator.catalog().noElectionsMessage());
      }
      Registration server = open(http, operator);
      try {
        String namespace = operator.config().namespace();
        options.print(
            "The status page of namespace " + namespace + " is at http://" + http.address() + "/",
            Json.object()
                .put("event", "http")
                .put("namespace", namespace)
                .put("address", http.address()));
        // Serve until the process is stopped. failed() completes only after a fatal error, with the
        // exception as its value.
        throw operator.elections().failed().toCompletableFuture().join();
      } finally {
        server.close();
      }
    }
  }

  private Registration open(HttpConfig http, NamespaceConnection operator) {
    try {
      return StatusPageServer.open(
          http,
          operator.elections(),
          operator.commandConfig().elections(),
          () -> cachedElectionNames(operator));
    } catch (ConfigurationException e) {
      // Replace the configuration keys in the messages with this command's options.
      throw new ConfigurationException(
          e.problems().stream()
              .map(problem ->
                  problem
                      .replaceFirst("^primacy\\.http\\.(\\w+) =", "--$1")
                      .replaceFirst("^primacy\\.http:", "The status page"))
              .toList());
    }
  }

  private synchronized CompletionStage<List<String>> cachedElectionNames(
      NamespaceConnection operator) {
    long now = System.nanoTime();
    if (cachedNames == null
        || cachedNames.isCompletedExceptionally()
        || now - listedAt >= LIST_INTERVAL.toNanos()) {
      cachedNames = operator.catalog().listAgain().toCompletableFuture();
      listedAt = now;
    }
    return cachedNames;
  }
}
