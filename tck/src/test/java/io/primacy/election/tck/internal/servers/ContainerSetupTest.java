package io.primacy.election.tck.internal.servers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.model.ExposedPort;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.tck.ContainersHarness;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.testing.JavaCommand;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.GenericContainer;

/**
 * The parts of {@link ContainersHarness} that need no engine. {@code tests/system} has the rest.
 */
class ContainerSetupTest {

  private static final class Harness extends ContainersHarness {

    Harness(int servers, int port) {
      super(SimulatedStore.in(VirtualTime.seeded(1)), servers, port);
    }

    @Override
    protected GenericContainer<?> container(Server server) {
      throw new AssertionError("An engine was found");
    }

    @Override
    public Map<String, String> settings(String node) {
      return Map.of();
    }

    @Override
    public void deleteRecord(String namespace, RecordKey key) {}
  }

  /** Runs in its own JVM, because Testcontainers looks for an engine only once. */
  static final class WithoutEngine {

    private WithoutEngine() {}

    public static void main(String[] args) throws Exception {
      // Hides the services with which Testcontainers would find the engine of this machine.
      Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
      System.setProperty("user.home", args[0]);
      Harness harness = new Harness(3, 7000);
      try {
        harness.start();
      } catch (IllegalStateException e) {
        harness.close();
        System.out.print(e.getMessage() + " Cause: " + e.getCause());
      }
    }
  }

  @Test
  @Tag("service")
  void withoutAnEngineOneSentenceSaysWhatToDo(@TempDir Path home) throws Exception {
    Path output = home.resolve("output");
    ProcessBuilder builder =
        JavaCommand.of(WithoutEngine.class).arguments(home.toString()).toProcessBuilder();
    builder.environment().keySet().removeIf(name -> name.matches("(DOCKER|TESTCONTAINERS)_.*"));
    builder.environment().put("TESTCONTAINERS_RYUK_DISABLED", "true");
    Process process =
        builder
            .directory(home.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      process.destroyForcibly();
    }

    assertThat(output)
        .content()
        .contains(
            "No container engine is reachable: start Docker or Podman and allow this user to use"
                + " it, or set DOCKER_HOST to its address. Cause: java.lang.IllegalStateException: Could not find a valid Docker environment");
  }

  @Test
  void swappedArgumentsDoNotStartThousandsOfContainers() {
    assertThatThrownBy(() -> new Harness(2181, 3)).hasMessageContaining("2181 servers and port 3");
  }

  @Test
  void onlyARemoteEnginePublishesPortsOnAllItsAddresses() throws Exception {
    assertThat(bindings("127.0.0.1", true)).containsExactly("127.0.0.1:12000");
    assertThat(bindings("192.0.2.1", true)).containsExactly("127.0.0.1:12000", "192.0.2.1:12000");
    assertThat(bindings("192.0.2.1", false)).containsExactly("12000");
  }

  private static List<String> bindings(String address, boolean isLocal) throws Exception {
    ContainerEngine engine = new ContainerEngine(InetAddress.getByName(address), isLocal);
    return engine.portBindings(ExposedPort.tcp(7000), 12_000).stream()
        .map(port -> port.getBinding().toString())
        .toList();
  }

  @Test
  void serverAddressesStartAfterTheGatewayAddress() {
    assertThat(ContainerNetwork.address("172.18.0.0/16", 1)).isEqualTo("172.18.0.2");
    assertThat(ContainerNetwork.address("10.89.3.64/26", 3)).isEqualTo("10.89.3.68");
  }
}
