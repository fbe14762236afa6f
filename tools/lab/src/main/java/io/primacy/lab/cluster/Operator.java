package io.primacy.lab.cluster;

import static java.util.Objects.requireNonNull;

import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs operator commands in one separate process, which avoids starting a JVM for each command. */
public final class Operator {

  /** The name of the process. */
  public static final String PROCESS = "operator";

  private final Cluster cluster;
  private final LaunchedProcess process;
  private final BlockingQueue<JsonNode> results;

  private Operator(Cluster cluster, LaunchedProcess process, BlockingQueue<JsonNode> results) {
    this.cluster = cluster;
    this.process = process;
    this.results = results;
  }

  /** Starts the process and does not wait for it. */
  public static Operator start(Cluster cluster) {
    BlockingQueue<JsonNode> results = new LinkedBlockingQueue<>();
    LaunchedProcess process =
        cluster.start(
            PROCESS,
            List.of(Cluster.MAIN_CLASS, CommandLoop.NAME),
            line -> Json.parse(line).ifPresent(results::add));
    return new Operator(cluster, process, results);
  }

  /**
   * Runs a command and waits for its end.
   *
   * @param node the command uses the configuration file of this node
   * @param arguments the command and its arguments
   * @return its output
   * @throws ClusterException if it takes longer than the limit or its exit code is not 0
   */
  public String run(ClusterProcess node, Duration limit, String... arguments)
      throws InterruptedException {
    String command =
        Stream.of(arguments)
            .map(argument -> argument.contains(" ") ? '"' + argument + '"' : argument)
            .collect(Collectors.joining(" "));
    Timeline timeline = cluster.timeline();
    Timeline.CommandStarted started =
        new Timeline.CommandStarted(timeline.now(), node.name(), arguments[0], command);
    timeline.add(at -> started);
    ObjectNode request = Json.object();
    ArrayNode array = request.putArray("arguments");
    List.of(arguments).forEach(array::add);
    array.add("--config").add(cluster.configFile(node.name()).toString());
    process.writeLine(Json.toLine(request));
    @Nullable JsonNode result = results.poll(limit.toMillis(), TimeUnit.MILLISECONDS);
    if (result == null) {
      throw new ClusterException(
          "'" + command + "' did not end within " + Timeline.text(limit) + ".");
    }
    int exitCode = result.path("exitCode").asInt();
    String output = result.path("output").asString().strip();
    timeline.add(at -> new Timeline.CommandEnded(at, started, exitCode, resultIn(output)));
    if (exitCode != ExitCode.OK) {
      throw new ClusterException(
          "'" + command + "' ended with exit code " + exitCode + ": " + output);
    }
    return output;
  }

  /** The last line, except after a move, whose result is followed by a paragraph of advice. */
  private static String resultIn(String output) {
    return output.lines().reduce("", (kept, line) -> kept.startsWith("Moved.") ? kept : line);
  }

  /**
   * The hidden command in the separate process. It reads one JSON object with {@code arguments} per
   * line, runs that command, and prints an object with {@code exitCode} and {@code output}. It ends
   * at the end of standard input.
   */
  @Command(
      name = CommandLoop.NAME,
      hidden = true,
      description = "Run commands that are read from standard input.")
  public static final class CommandLoop implements Callable<Integer> {

    static final String NAME = "command-loop";

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
      CommandLine primacy = requireNonNull(spec).root().commandLine();
      PrintWriter results = primacy.getOut();
      BufferedReader requests =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (String line = requests.readLine(); line != null; line = requests.readLine()) {
        List<String> arguments = new ArrayList<>();
        Json.parse(line).orElseThrow().path("arguments").forEach(a -> arguments.add(a.asString()));
        StringWriter output = new StringWriter();
        primacy.setOut(new PrintWriter(output)).setErr(new PrintWriter(output));
        int exitCode = primacy.execute(arguments.toArray(String[]::new));
        results.println(
            Json.toLine(Json.object().put("exitCode", exitCode).put("output", output.toString())));
        results.flush();
      }
      return ExitCode.OK;
    }
  }
}
