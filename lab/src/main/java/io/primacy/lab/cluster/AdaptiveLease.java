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
 * Nodes with {@code timing.lease = auto}. Their lease becomes short only after a week, so this
 * replaces what they remember of the last one.
 */
public final class AdaptiveLease {

  private AdaptiveLease() {}

  /** Lets the lease of a node adapt from its next start on; the configured one is the longest. */
  public static void configure(Path config, Duration shortest) {
    String timing =
        "timing { lease = auto, shortest-lease = %dms, longest-lease = $1 }"
            .formatted(shortest.toMillis());
    try {
      String fixed = Files.readString(config);
      Files.writeString(config, fixed.replaceFirst("timing\\.lease = (\\S+)", timing));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Lets a node that does not run remember a week without interruptions. */
  public static void pretendCalmWeek(Operator operator, ClusterProcess node, Duration limit)
      throws InterruptedException {
    operator.run(node, limit, CalmWeek.NAME);
  }

  /**
   * The same for all nodes of a cluster, none of which runs. One after the other is not enough: the
   * first one would inherit the interruptions of the second one when that ends.
   */
  public static void pretendCalmWeek(Operator operator, List<ClusterProcess> all, Duration limit)
      throws InterruptedException {
    String names = all.stream().map(ClusterProcess::name).collect(Collectors.joining(","));
    operator.run(all.get(all.size() - 1), limit, CalmWeek.NAME, "--all", names);
  }

  /** The hidden command that does this for the node of a configuration. */
  @Command(
      name = CalmWeek.NAME,
      hidden = true,
      description = "Let a node that does not run remember a week without interruptions.")
  public static final class CalmWeek implements Callable<Integer> {

    static final String NAME = "calm-week";

    private static final String WORD = "session ";
    private static final String NOTE = " interruptions=";

    /* The longest interruption of this week and the observed time, and the same of the last one. */
    private static final String CALM = "0:604800000:0:0:0";

    /* The voters of a store can need an election after the node has ended. */
    private static final Duration LIMIT = Duration.ofSeconds(25);
    private static final Duration PAUSE = Duration.ofMillis(100);

    @Option(names = "--config", required = true)
    private @Nullable Path config;

    @Option(names = "--all", split = ",", description = "The nodes, if none of them runs.")
    private List<String> all = List.of();

    @Override
    public Integer call() throws InterruptedException {
      NodeConfig node = NodeConfig.read(requireNonNull(config));
      // If the nodes are voters and none runs, the store has a majority only with this one.
      ElectionsConfig user = all.isEmpty() ? node.asVisitor() : node.elections();
      long end = System.nanoTime() + LIMIT.toNanos();
      try (ElectionBackend store =
          user.provider().open(user.backendContext(Environment.system()))) {
        for (String name : all.isEmpty() ? List.of(user.node()) : all) {
          changeBy(end, store, new RecordKey("sessions", name), user);
        }
        return ExitCode.OK;
      }
    }

    private static void changeBy(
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
          .map(
              line ->
                  line.startsWith(WORD) ? line.replaceAll(NOTE + "\\S*", "") + NOTE + CALM : line)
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
