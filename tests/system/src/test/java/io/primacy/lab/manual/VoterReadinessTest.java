package io.primacy.lab.manual;

import static io.primacy.testing.Await.await;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the examples of docs/stores/voters-in-kubernetes.md in processes with real voters. */
@Tag("soak")
class VoterReadinessTest {

  private static final Duration LEASE = Duration.ofSeconds(5);
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @TempDir private Path directory;
  private final List<Integer> voterPorts = FreePorts.inRows(3, 2);
  private final List<Pod> pods = new ArrayList<>();

  private record Pod(Process process, int port, Path log) {
    int probe() throws IOException, InterruptedException {
      URI uri = URI.create("http://127.0.0.1:" + port + "/ready");
      HttpRequest request = HttpRequest.newBuilder(uri).timeout(Duration.ofMinutes(1)).build();
      return HTTP.send(request, BodyHandlers.discarding()).statusCode();
    }

    void awaitAnswer(int status, Duration lasting) {
      await(log.getFileName() + " answers " + status)
          .pollInterval(Duration.ofMillis(200))
          .failFast(() -> !process.isAlive())
          .ignoreException(ConnectException.class)
          .during(lasting)
          .until(() -> probe() == status);
    }
  }

  @AfterEach
  void stop() throws IOException {
    pods.forEach(pod -> Processes.kill(pod.process()));
    for (Pod pod : pods) {
      System.out.println(Files.readString(pod.log()));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "GUICE_VOTER, raft",
    "SPRING_VOTER, raft",
    "GUICE_VOTER, atomix",
    "SPRING_VOTER, atomix"
  })
  void aPodIsReadyFromTheMomentThatItsVoterHasJoined(Template application, String store)
      throws Exception {
    application.compile(directory).close();

    Pod first = start(application, store, "n1");
    first.awaitAnswer(503, LEASE);

    List<Pod> others = List.of(start(application, store, "n2"), start(application, store, "n3"));
    pods.forEach(pod -> pod.awaitAnswer(200, Duration.ZERO));

    // A lost majority does not take a running pod out of its Service.
    others.forEach(pod -> Processes.kill(pod.process()));
    first.awaitAnswer(200, LEASE.multipliedBy(3));

    // A log from an earlier run is not enough.
    Processes.kill(first.process());
    start(application, store, "n1").awaitAnswer(503, LEASE);
  }

  private Pod start(Template application, String store, String node) throws IOException {
    int port = FreePorts.one();
    String ofStore = "-Dprimacy.election." + store;
    String members =
        "n1=127.0.0.1:%s,n2=127.0.0.1:%s,n3=127.0.0.1:%s"
            .formatted(voterPorts.get(0), voterPorts.get(1), voterPorts.get(2));
    JavaCommand command =
        JavaCommand.of(application.className)
            .classPath(classPath(application, store))
            .options(
                "-XX:TieredStopAtLevel=1",
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
                "-Dreadiness.port=" + port,
                "-D" + readinessGroupOfThePage(),
                "-Dprimacy.elections[0].name=payments",
                "-Dprimacy.election.node=" + node,
                "-Dprimacy.election.timing.lease=" + LEASE.toSeconds() + "s",
                "-Dprimacy.election.provider=" + store,
                ofStore + ".members=" + members,
                ofStore
                    + (store.equals("raft") ? ".log-dir=" : ".data-dir=")
                    + directory.resolve(node));
    Path log = directory.resolve(pods.size() + "-" + node + ".log");
    Pod pod = new Pod(Processes.start(command.toList(), log), port, log);
    pods.add(pod);
    return pod;
  }

  private static String readinessGroupOfThePage() {
    String page = Snippet.read(Snippet.ROOT.resolve("docs/stores/voters-in-kubernetes.md"));
    return Pattern.compile("`(management\\.[^`]+)`")
        .matcher(page)
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  private String classPath(Template application, String store) {
    List<String> entries = new ArrayList<>(List.of(directory.toString()));
    application.libraries().forEach(library -> entries.add(library.toString()));
    entriesOf("primacy.backends").forEach(folder -> entries.add(folder + "/" + store + "/*"));
    // The stores' folders leave this library to the node.
    entriesOf("java.class.path").filter(jar -> jar.contains("slf4j-api")).forEach(entries::add);
    return String.join(File.pathSeparator, entries);
  }

  private static Stream<String> entriesOf(String property) {
    return Stream.of(System.getProperty(property).split(File.pathSeparator));
  }
}
