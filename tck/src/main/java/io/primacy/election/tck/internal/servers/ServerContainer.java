package io.primacy.election.tck.internal.servers;

import static java.util.Objects.requireNonNull;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.PortBinding;
import io.primacy.election.tck.Outage;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.wire.PowerLoss;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.GenericContainer;

/**
 * A server that runs in a container. Testcontainers creates and removes it. The faults go directly
 * to the engine, because Testcontainers deletes the data of a container that it stops.
 */
public final class ServerContainer implements ManagedServer {

  private static final int PROBE_TIMEOUT_MILLIS = 500;
  private static final int ENGINE_TIMEOUT_SECONDS = 60;

  private final ServerLog log;
  private final Supplier<ContainerEngine> engine;
  private final ExposedPort clientPort;
  private final int hostPort = FreePorts.one();
  private volatile @Nullable GenericContainer<?> container;
  private volatile boolean isCreated;

  public ServerContainer(ServerLog log, Supplier<ContainerEngine> engine, int clientPort) {
    this.log = log;
    this.engine = engine;
    this.clientPort = ExposedPort.tcp(clientPort);
  }

  /** Creates the container, starts it for the first time, and applies its own wait strategy. */
  public void create(GenericContainer<?> newContainer) throws IOException {
    container = newContainer;
    // Without an exposed port, a wait strategy would have nothing to check.
    newContainer.addExposedPort(clientPort.getPort());
    newContainer.withCreateContainerCmdModifier(this::publishPorts);
    // The output is copied during the start, because Testcontainers removes a container that fails
    // to start, along with its output.
    newContainer.withLogConsumer(frame -> {
      if (!isCreated && frame.getBytes() != null) {
        log.append(frame.getBytes());
      }
    });
    try {
      newContainer.start();
    } catch (RuntimeException e) {
      throw new IllegalStateException(
          // The output comes first, because Testcontainers mostly reports only that it gave up
          // waiting.
          log.explain("did not start") + "\nTestcontainers reports: " + rootCauseMessage(e), e);
    }
    isCreated = true;
  }

  private static String rootCauseMessage(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null || cause.getMessage() == null
        ? String.valueOf(failure.getMessage()).strip()
        : rootCauseMessage(cause);
  }

  /* Chooses the host ports, because the engine would pick new ones at every restart. */
  private void publishPorts(CreateContainerCmd command) {
    Set<ExposedPort> ports =
        new LinkedHashSet<>(List.of(requireNonNull(command.getExposedPorts())));
    ports.add(clientPort);
    List<PortBinding> bindings = new ArrayList<>();
    for (ExposedPort port : ports) {
      bindings.addAll(
          engine.get().portBindings(port, port.equals(clientPort) ? hostPort : FreePorts.one()));
    }
    command.withExposedPorts(List.copyOf(ports));
    requireNonNull(command.getHostConfig()).withPortBindings(bindings);
  }

  public GenericContainer<?> container() {
    GenericContainer<?> found = container;
    if (found == null) {
      throw new IllegalStateException(
          log.server() + " has no container before the harness has started.");
    }
    return found;
  }

  @Override
  public String listenAddress() {
    return "0.0.0.0:" + clientPort.getPort();
  }

  @Override
  public InetSocketAddress address() {
    return new InetSocketAddress(engine.get().host(), hostPort);
  }

  /**
   * Returns whether the server listens. Connecting proves nothing, because the engine accepts every
   * connection to a published port. The engine closes the connection at once if the server refuses
   * it.
   */
  @Override
  public boolean acceptsConnections() {
    try (Socket probe = new Socket()) {
      probe.connect(address(), PROBE_TIMEOUT_MILLIS);
      probe.setSoTimeout(PROBE_TIMEOUT_MILLIS);
      try {
        return probe.getInputStream().read() >= 0;
      } catch (SocketTimeoutException waitsForARequest) {
        return isRunning(); // The address of a container that has just exited is silent, too.
      }
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void start() {
    docker().startContainerCmd(id()).exec();
  }

  @Override
  public boolean isRunning() {
    return isCreated && container().isRunning();
  }

  @Override
  public void kill() {
    if (!isRunning()) {
      return;
    }
    try {
      docker().killContainerCmd(id()).exec();
    } catch (DockerException e) {
      if (isRunning()) { // The error is harmless if the container has just exited by itself.
        throw e;
      }
    }
    docker()
        .waitContainerCmd(id())
        .start()
        .awaitStatusCode(ENGINE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void pause() {
    docker().pauseContainerCmd(id()).exec();
  }

  @Override
  public void resume() {
    docker().unpauseContainerCmd(id()).exec();
  }

  /*
   * Only the published port needs silencing. Inside the container network, the address of a killed
   * container already neither accepts nor refuses connections.
   */
  @Override
  public Outage powerOff() throws IOException {
    kill();
    return PowerLoss.afterEnd(List.of(hostPort));
  }

  @Override
  public ServerLog log() throws IOException {
    if (isCreated) {
      saveOutput();
    }
    return log;
  }

  private void saveOutput() throws IOException {
    log.clear();
    try (ResultCallback.Adapter<Frame> copy =
        new ResultCallback.Adapter<>() {
          @Override
          public void onNext(Frame frame) {
            log.append(frame.getPayload());
          }
        }) {
      docker().logContainerCmd(id()).withStdOut(true).withStdErr(true).exec(copy);
      if (!copy.awaitCompletion(ENGINE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("The container engine did not deliver all output of " + this);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted while saving the output of " + this);
    }
  }

  @Override
  public void remove() throws IOException {
    if (isCreated) {
      try {
        kill();
        saveOutput();
      } finally {
        container().stop();
        isCreated = false;
      }
    }
  }

  private DockerClient docker() {
    return container().getDockerClient();
  }

  private String id() {
    return container().getContainerId();
  }

  @Override
  public String toString() {
    return log.server();
  }
}
