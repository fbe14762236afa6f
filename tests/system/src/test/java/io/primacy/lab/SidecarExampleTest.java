package io.primacy.lab;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.primacy.election.node.Main;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.kubernetes.KubernetesProcesses;
import io.primacy.kubernetes.KubernetesServer;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The health check and the readiness probes of examples/kubernetes/sidecar.yaml. */
class SidecarExampleTest {

  private static final Path EXAMPLES = Path.of("../../examples/kubernetes").toAbsolutePath();
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final String PROBE = "/initContainers/0/readinessProbe";

  @TempDir Path directory;
  private final List<Process> processes = new ArrayList<>();
  private String config;
  private JsonNode pod;
  private int minReadySeconds;
  private volatile int programStatus = 200;

  private record Sidecar(String port, Path log) {

    Sidecar awaitLog(String text) {
      await(text).until(() -> Files.readString(log).contains(text));
      return this;
    }
  }

  @BeforeEach
  void readManifest() throws IOException {
    JsonNode resources = parse(Files.readString(EXAMPLES.resolve("sidecar.yaml")));
    config = resources.at("/0/data/node.conf").asString().replace("${POD_IP}", "192.0.2.1");
    pod = resources.at("/1/spec/template/spec");
    minReadySeconds = resources.requiredAt("/1/spec/minReadySeconds").asInt();
  }

  @AfterEach
  void stopSidecars() {
    processes.forEach(Processes::kill);
  }

  @Test
  void aClosedPortIsNoticedAsSoonAsThePageSays() throws IOException {
    Path file = Files.writeString(directory.resolve("node.conf"), config);
    Schedule schedule = NodeConfig.read(file).checks().get(0).schedule();
    Duration latest = schedule.every().multipliedBy(schedule.fall());

    assertThat(Files.readString(Path.of("../../docs/stores/kubernetes.md")))
        .contains(
            latest.minus(schedule.every()).toSeconds() + " to " + latest.toSeconds() + " s after");
  }

  @Test
  void theProgramsProbeUsesThePathOfTheHealthCheck() {
    String path = pod.at("/containers/0/readinessProbe/httpGet/path").asString();

    assertThat(config).contains(":8080" + path + "\"");
  }

  @Test
  void theManualShowsTheSameProbe() throws IOException {
    String block =
        Files.readString(Path.of("../../docs/operate/monitoring.md")).split("```yaml", 2)[1];
    String probes = block.substring(0, block.indexOf("```")).replace("8440", "primacy");

    assertThat(parse(probes).requiredAt("/0/readinessProbe")).isEqualTo(pod.at(PROBE));
    assertThat(block).contains("`minReadySeconds: " + minReadySeconds + "`");
  }

  @Test
  @Tag("soak")
  @EnabledIf(
      value = "io.primacy.kubernetes.KubernetesServer#isInstalled",
      disabledReason = KubernetesServer.MISSING)
  void onlyASidecarThatWasAlwaysRefusedOrFailsItsCheckIsNotReady() throws Exception {
    HttpServer program = startProgram();
    config = config.replace(":8080", ":" + program.getAddress().getPort());
    try (KubernetesProcesses kubernetes = KubernetesProcesses.started(directory)) {
      KubernetesServer server = kubernetes.server();
      server.shell("kubectl apply -f '" + EXAMPLES + "/leader-service.yaml'");
      Files.writeString(directory.resolve("pod.yaml"), server.kubeconfig(server.address()));
      Sidecar leader = start().awaitLog("leads payments");
      Sidecar standby = start().awaitLog("is a candidate");
      assertProbe(leader, true);
      assertProbe(standby, true);

      server.allow(List.of("watch"));
      assertProbe(start().awaitLog("answered 403"), false);
      assertProbe(leader.awaitLog("no longer leads"), true);

      kubernetes.stop();
      assertProbe(start().awaitLog("does not accept connections"), true);
      assertProbe(leader, true);
      assertProbe(standby, true);

      programStatus = 204; // The kubelet's own probe of the program accepts it.
      standby.awaitLog("answered 204");
      assertThat(probe(standby).statusCode()).isEqualTo(503);
      programStatus = 401;
      standby.awaitLog("still fails").awaitLog("answered 401");
      assertThat(probe(standby).body()).contains("answered 401");
    } finally {
      program.stop(0);
    }
  }

  private HttpServer startProgram() throws IOException {
    HttpServer program =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    program.createContext(
        "/alive",
        exchange -> {
          exchange.sendResponseHeaders(programStatus, -1);
          exchange.close();
        });
    program.start();
    return program;
  }

  private Sidecar start() throws IOException {
    String port = Integer.toString(FreePorts.one());
    Path file = directory.resolve(port + ".conf");
    Files.writeString(file, config.replace("8440, bind = 0.0.0.0", port));
    JavaCommand command =
        JavaCommand.of(Main.class)
            .wrappedIn("env", "KUBECONFIG=" + directory.resolve("pod.yaml"))
            .options("-Dprimacy.backends=" + System.getProperty("primacy.backends"))
            .arguments("run", "--config", file.toString());
    Path log = directory.resolve(port + ".log");
    processes.add(Processes.start(command.toList(), log));
    return new Sidecar(port, log).awaitLog("started in namespace");
  }

  private void assertProbe(Sidecar sidecar, boolean ready) throws Exception {
    HttpResponse<String> answer =
        await("the check passes")
            .until(() -> probe(sidecar), each -> !each.body().contains("health check"));
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(ready ? 200 : 503);
  }

  private HttpResponse<String> probe(Sidecar sidecar) throws IOException, InterruptedException {
    String path = pod.requiredAt(PROBE + "/httpGet/path").asString();
    URI uri = URI.create("http://127.0.0.1:" + sidecar.port() + path);
    return HTTP.send(
        HttpRequest.newBuilder(uri).timeout(Duration.ofMinutes(1)).build(),
        BodyHandlers.ofString());
  }

  private static JsonNode parse(String yaml) {
    return new ObjectMapper().valueToTree(new Yaml().loadAll(yaml));
  }
}
