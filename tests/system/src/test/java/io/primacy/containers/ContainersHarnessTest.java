package io.primacy.containers;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.ElectionTck;
import io.primacy.election.tck.Outage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

/** The kit's faults reach a container, and a vendor's mistakes are explained. */
@Tag("containers")
class ContainersHarnessTest {

  private static final class OneServer extends ZookeeperContainers {

    private final Consumer<GenericContainer<?>> change;

    OneServer(Consumer<GenericContainer<?>> change) {
      super(1);
      this.change = change;
    }

    @Override
    protected GenericContainer<?> container(Server server) {
      GenericContainer<?> container = super.container(server);
      change.accept(container);
      return container;
    }

    boolean answers() {
      return !status(servers().get(0)).isEmpty();
    }

    GenericContainer<?> running() {
      return servers().get(0).container();
    }

    String run(String... command) throws Exception {
      return servers().get(0).run(command);
    }
  }

  @Tag("containers")
  static final class DataInMemory extends ElectionTck {
    @Override
    protected BackendHarness harness() {
      return new OneServer(container -> container.withTmpFs(Map.of("/data", "rw")));
    }
  }

  private OneServer harness;

  private void start(Consumer<GenericContainer<?>> change) throws Exception {
    harness = new OneServer(change);
    harness.start();
  }

  @AfterEach
  void nothingIsLeftBehind() throws Exception {
    if (harness != null) {
      harness.close();
    }
    var docker = DockerClientFactory.instance().client();
    List<String> ours =
        List.of(
            DockerClientFactory.TESTCONTAINERS_SESSION_ID_LABEL
                + "="
                + DockerClientFactory.SESSION_ID);
    assertThat(docker.listContainersCmd().withShowAll(true).withLabelFilter(ours).exec()).isEmpty();
    assertThat(docker.listNetworksCmd().withFilter("label", ours).exec()).isEmpty();
  }

  @Test
  void aServerThatLosesItsDataOnRestartIsRefused(@TempDir Path reports) {
    List<String> failures =
        EngineTestKit.engine("junit-jupiter")
            .configurationParameter("tck.rules", "WRITE-1,VERSION-3")
            .configurationParameter("tck.reports", reports.toString())
            .selectors(selectClass(DataInMemory.class))
            .execute()
            .allEvents()
            .failed()
            .map(event -> event.getRequiredPayload(TestExecutionResult.class))
            .map(result -> result.getThrowable().orElseThrow().getMessage())
            .toList();

    assertThat(failures)
        .singleElement()
        .asString()
        .startsWith("VERSION-3 failed: A committed write has disappeared");
    assertThat(reports.resolve("zookeeper.json")).content().contains("\"failed\": 1,");
  }

  @Test
  void aWaitStrategyChecksThePortOfTheHarness() {
    var neverReady = Wait.forHttp("/health").withStartupTimeout(Duration.ofSeconds(2));

    assertThatThrownBy(() -> start(container -> container.waitingFor(neverReady)))
        .hasMessageContaining("did not start");
  }

  @Test
  void aServerIsPausedAndKilledAndReturnsOnTheSamePorts() throws Exception {
    start(container ->
        container
            .withExposedPorts(2181, 8080)
            .waitingFor(Wait.forLogMessage(".*binding to port.*", 1)));
    await("the server answers").until(harness::answers);
    var ports = harness.running().getContainerInfo().getNetworkSettings().getPorts().toPrimitive();

    Outage pause = harness.freezeOneServer();
    assertThat(harness.answers()).isFalse();
    pause.end();
    await("the server resumes").until(harness::answers);

    Outage crash = harness.stopService();
    assertThat(harness.running().getCurrentContainerInfo().getState().getExitCodeLong())
        .as("the exit code of SIGKILL")
        .isEqualTo(137);
    crash.end();
    await("the server is back").until(harness::answers);

    var restarted = harness.running().getCurrentContainerInfo().getNetworkSettings();
    assertThat(restarted.getPorts().toPrimitive()).isEqualTo(ports);
    assertThat(harness.run("java", "--version")).contains("Runtime Environment");
    assertThatThrownBy(() -> harness.run("java", "--no-such-option"))
        .hasMessageStartingWith("java failed on zookeeper server 1: Unrecognized option");

    harness.freezeOneServer(); // A failed run can end like this.
    harness.close();
    assertThat(Path.of("target/tck/zookeeper-1.log"))
        .content()
        .containsSubsequence("binding to port", "binding to port");
  }

  @Test
  void aServerThatExitsIsReportedWithItsOutput() {
    var briefly = Wait.forListeningPort().withStartupTimeout(Duration.ofSeconds(10));

    assertThatThrownBy(() ->
            start(
                container -> container.withCommand("java", "--no-such-option").waitingFor(briefly)))
        .hasMessageStartingWith("zookeeper server 1 ")
        .message()
        .containsSubsequence(
            "did not start. Its last output",
            "Unrecognized option: --no-such-option",
            "Testcontainers reports: ");
  }

  @Test
  void aMissingImageIsNamed() {
    assertThatThrownBy(() ->
            start(container -> {
              container.setDockerImageName("primacy-local/missing");
              container.withImagePullPolicy(image -> false);
            }))
        .hasMessageStartingWith("zookeeper server 1 did not start")
        .hasMessageContaining("primacy-local/missing");
  }

  @Test
  void aContainerWithItsOwnNetworkIsRejected() {
    assertThatThrownBy(() -> start(container -> container.withNetworkMode("none")))
        .hasMessageContaining("has a network");
  }
}
