package io.primacy.lab.operations;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.Timing;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import io.primacy.lab.cluster.EmbeddedStore;
import io.primacy.lab.cluster.LedgerNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs all commands of docs/operate/maintenance.md with two nodes and compares their output. */
class OperationsWalkTest {

  /* Long enough that no node loses its lease on a busy machine. */
  private static final Timing TIMING = Timing.ofLease(Duration.ofSeconds(4));
  private static final Set<String> READING =
      Set.of("status", "explain", "watch", "history", "stop-check");
  private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|(\\S+)");

  /** A command of the page, the code it should end with, and the lines it should print. */
  private record Step(List<String> command, String code, List<String> lines) {}

  @TempDir Path directory;
  private boolean hasVoters; // The page shows a pair on Raft.

  @Test
  @Tag("service")
  void allCommandsPrintTheDocumentedOutput() throws Exception {
    walk(ClusterStores.minimal().get(0));
  }

  static Stream<ClusterStore> otherStores() {
    return ClusterStores.minimal().stream().skip(1);
  }

  @ParameterizedTest
  @MethodSource("otherStores")
  @Tag("soak")
  void allCommandsPrintTheDocumentedOutputOnTheOtherStores(ClusterStore store) throws Exception {
    assumeTrue(store.missing().isEmpty(), () -> store.missing().orElse(""));
    walk(store);
  }

  private void walk(ClusterStore store) throws Exception {
    hasVoters = store instanceof EmbeddedStore;
    try (Cluster cluster = Cluster.in(directory)) {
      store.start(cluster, TIMING, Duration.ofSeconds(60));
      Path one = config("n1", store, "priority = 10, failback { hold-off = 2s }");
      Path two = config("n2", store, "priority = 0, failback { hold-off = 2s }");
      try (Elections n1 = Elections.open(NodeConfig.read(one).elections());
          Elections n2 = Elections.open(NodeConfig.read(two).elections())) {
        stand(n1, one);
        n1.election("ledger").awaitLeadership(Duration.ofSeconds(60));
        stand(n2, two);
        awaitSeen("n2", one);
        for (Step step : steps()) {
          walk(step);
        }
      }
    }
  }

  /* The replica that answers may be slightly behind. */
  private static void awaitSeen(String node, Path config) {
    await()
        .atMost(Duration.ofSeconds(20))
        .until(
            () -> Commands.run("status", "--config", config.toString()).out(),
            status -> status.contains("\n  " + node + " "));
  }

  /*
   * A command that changes something is run once. A command that only reads is repeated until its
   * output is as expected, because a failback may take longer on a busy machine.
   */
  private void walk(Step step) {
    long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    Optional<String> difference = difference(step);
    while (difference.isPresent()
        && READING.contains(step.command().get(0))
        && System.nanoTime() - end < 0) {
      difference = difference(step);
    }
    difference.ifPresent(Assertions::fail);
  }

  private Optional<String> difference(Step step) {
    String[] words =
        step.command().stream()
            .map(word -> word.endsWith(".conf") ? directory.resolve(word).toString() : word)
            .toArray(String[]::new);
    Answer answer = Commands.run(words);
    String all = answer.out() + answer.err();
    // Whether doctor objects to a test cluster depends on the store.
    boolean mayObject = step.command().get(0).equals("doctor") && answer.code() == 1;
    if (!mayObject && !step.code().equals(Integer.toString(answer.code()))) {
      return Optional.of(
          step.command() + "\nended with " + answer.code() + " not " + step.code() + ":\n" + all);
    }
    List<String> printed = entries(all);
    for (String entry : entries(String.join("\n", step.lines()))) {
      if (entry.startsWith("voters:") && !hasVoters) {
        continue;
      }
      int found = printed.indexOf(entry);
      if (found < 0) {
        return Optional.of(step.command() + "\ndid not print '" + entry + "':\n" + all);
      }
      printed = printed.subList(found + 1, printed.size());
    }
    return Optional.empty();
  }

  /* An entry is a line with the indented ones below it, because wrapping depends on the values. */
  private static List<String> entries(String output) {
    return Stream.of(output.split("\n(?! )", -1))
        .map(entry -> mask(entry.strip().replaceAll("\\s+", " ")))
        .filter(entry -> !entry.isEmpty() && !entry.equals("..."))
        .toList();
  }

  /* Hides what differs between runs and stores. Nodes, priorities and places in line must match. */
  private static String mask(String entry) {
    return entry
        .replaceAll("\\d{4}-\\d\\d-\\d\\d [\\d:]{8} (UTC|[+-][\\d:]+)", "TIME")
        .replaceAll("\\b(\\d+ min )?\\d+(\\.\\d)? m?s\\b", "DURATION")
        .replaceAll("(token|Incarnation|TIME) \\d+", "$1 NUMBER")
        .replaceAll("[\\w.-]+@[\\w.-]+", "WHO@HOST")
        .replaceAll("namespace \\S+ on \\w+", "namespace NAME on STORE")
        .replaceAll("good store: \\w+", "good store: STORE");
  }

  private Path config(String node, ClusterStore store, String options) throws IOException {
    String text = LedgerNode.config(store, node, TIMING, ", " + options);
    return Files.writeString(directory.resolve(node + ".conf"), text);
  }

  private static void stand(Elections elections, Path config) {
    elections
        .election("ledger")
        .campaign(NodeConfig.read(config).candidacies().get(0).candidacy(), Contender.withoutWork())
        .toCompletableFuture()
        .join();
  }

  private static List<Step> steps() throws IOException {
    List<Step> steps = new ArrayList<>();
    boolean inside = false;
    List<String> lines = new ArrayList<>();
    for (String page : List.of("maintenance.md", "runbooks.md")) {
      // The test stores know the nodes by other names than the hot/cold example does.
      Files.readAllLines(Path.of("..", "..", "docs", "operate", page))
          .forEach(line ->
              lines.add(line.replaceAll("\\bbig\\b", "n1").replaceAll("\\bsmall\\b", "n2")));
    }
    for (String line : lines) {
      if (line.startsWith("```")) {
        inside = line.equals("```console");
      } else if (inside && line.startsWith("$ primacy ")) {
        String[] parts = line.substring("$ primacy ".length()).split("  # exits with ", -1);
        steps.add(
            new Step(
                split(parts[0].replace(" --config operators.conf", "") + " --config n1.conf"),
                parts.length > 1 ? parts[1] : "0",
                new ArrayList<>()));
      } else if (inside) {
        steps.getLast().lines().add(line);
      }
    }
    assertThat(steps.size()).as("only " + steps.size() + " commands were found").isGreaterThan(15);
    return steps;
  }

  private static List<String> split(String command) {
    List<String> words = new ArrayList<>();
    Matcher matcher = WORD.matcher(command);
    while (matcher.find()) {
      words.add(matcher.group(1) != null ? matcher.group(1) : matcher.group(2));
    }
    return words;
  }
}
