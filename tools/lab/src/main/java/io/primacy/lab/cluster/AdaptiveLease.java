package io.primacy.lab.cluster;

import static java.util.Objects.requireNonNull;

import io.primacy.election.ElectionsConfig;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Supports nodes with {@code timing.lease = auto}. Their lease shrinks only after a week of
 * observation, so this class fakes their stored history of the last week.
 */
public final class AdaptiveLease {

  private AdaptiveLease() {}

  /**
   * Makes a node's lease adaptive from its next start. The configured lease becomes the upper
   * limit.
   */
  public static void configure(Path config, Duration shortest) {
    String timing =
        "timing { lease = auto, shortest-lease = %sms, longest-lease = $1 }"
            .formatted(shortest.toMillis());
    try {
      String fixed = Files.readString(config);
      Files.writeString(config, fixed.replaceFirst("timing\\.lease = (\\S+)", timing));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives a stopped node a stored history of one week without interruptions. */
  public static void pretendCalmWeek(Operator operator, ClusterProcess node, Duration limit)
      throws InterruptedException {
    operator.run(node, limit, CalmWeek.NAME);
  }

  /**
   * Does the same for all nodes of a cluster, which must all be stopped. Treating them one at a
   * time would not work, because the first would inherit the second's interruptions when the second
   * stops.
   */
  public static void pretendCalmWeek(Operator operator, List<ClusterProcess> all, Duration limit)
      throws InterruptedException {
    String names = all.stream().map(ClusterProcess::name).collect(Collectors.joining(","));
    operator.run(all.getLast(), limit, CalmWeek.NAME, "--all", names);
  }

  /** The hidden command that fakes the calm week for the node in a configuration file. */
  @Command(
      name = CalmWeek.NAME,
      hidden = true,
      description = "Give a stopped node a stored history of one week without interruptions.")
  public static final class CalmWeek implements Callable<Integer> {

    static final String NAME = "calm-week";

    private static final String SESSION_LINE = "session ";
    private static final String HISTORY_FIELD = " interruptions=";

    /*
     * The longest interruption and the observed time for this week, then the same for last week.
     * The last field is the age of this week.
     */
    private static final String CALM = "0:604800000:0:0:0";

    /*
     * A store's voters may need to elect a new leader after the node has stopped.
     */
    private static final Duration LIMIT = Duration.ofSeconds(25);
    private static final Duration PAUSE = Duration.ofMillis(100);

    @Option(names = "--config", required = true)
    private @Nullable Path config;

    @Option(
        names = "--all",
        split = ",",
        description = "All nodes of the cluster, which must all be stopped.")
    private List<String> all = List.of();

    @Override
    public Integer call() throws InterruptedException {
      NodeConfig node = NodeConfig.read(requireNonNull(config));
      // If the nodes are voters and all are stopped, this process must vote to form a majority.
      ElectionsConfig storeConfig = all.isEmpty() ? node.clientConfig() : node.elections();
      long end = System.nanoTime() + LIMIT.toNanos();
      try (ElectionBackend store =
          storeConfig.provider().open(storeConfig.backendContext(Environment.system()))) {
        for (String name : all.isEmpty() ? List.of(storeConfig.node()) : all) {
          retryUntil(end, store, new RecordKey("sessions", name), storeConfig);
        }
        return ExitCode.OK;
      }
    }

    private static void retryUntil(
        long end, ElectionBackend store, RecordKey session, ElectionsConfig config)
        throws InterruptedException {
      Optional<String> problem = change(store, session, config);
      while (problem.isPresent()) {
        if (System.nanoTime() - end > 0) {
          throw new ClusterException(session + " was not changed: " + problem.get());
        }
        Pause.take(PAUSE);
        problem = change(store, session, config);
      }
    }

    /** Returns why the record was not changed; empty if it was. */
    private static Optional<String> change(
        ElectionBackend store, RecordKey session, ElectionsConfig config)
        throws InterruptedException {
      try {
        Optional<StoredRecord> found = await(store.read(session), config);
        if (found.isEmpty()) {
          return Optional.of("it does not exist");
        }
        byte[] calm = calm(found.get().value());
        WriteOutcome outcome = await(store.write(session, found.get().version(), calm), config);
        return outcome instanceof WriteOutcome.Committed
            ? Optional.empty()
            : Optional.of(outcome.toString());
      } catch (ExecutionException | TimeoutException e) {
        return Optional.of(e.toString());
      }
    }

    static byte[] calm(byte[] session) {
      return new String(session, StandardCharsets.UTF_8)
          .lines()
          .map(line ->
              line.startsWith(SESSION_LINE)
                  ? line.replaceAll(HISTORY_FIELD + "\\S*", "") + HISTORY_FIELD + CALM
                  : line)
          .collect(Collectors.joining("\n", "", "\n"))
          .getBytes(StandardCharsets.UTF_8);
    }

    private static <T> T await(CompletionStage<T> call, ElectionsConfig config)
        throws InterruptedException, ExecutionException, TimeoutException {
      long limit = config.timing().callTimeout().multipliedBy(2).toMillis();
      return call.toCompletableFuture().get(limit, TimeUnit.MILLISECONDS);
    }
  }
}
