package io.primacy.election.tck.internal.servers;

import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports.Binding;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.stream.Stream;
import org.testcontainers.DockerClientFactory;

/**
 * The container engine, such as Docker or Podman, and the address at which it publishes ports.
 *
 * @param address where Testcontainers expects published ports
 * @param isLocal whether that address belongs to this machine
 */
public record ContainerEngine(InetAddress address, boolean isLocal) {

  private static final String LOOPBACK = "127.0.0.1";

  /** Finds the engine, or fails with a message that says what to do. */
  public static ContainerEngine find() throws IOException {
    String host;
    try {
      host = DockerClientFactory.instance().dockerHostIpAddress();
    } catch (IllegalStateException e) {
      throw new IllegalStateException(
          "No container engine is reachable: start Docker or Podman and allow this user to use it,"
              + " or set DOCKER_HOST to its address.",
          e);
    } catch (RuntimeException e) {
      throw new IllegalStateException(
          "Testcontainers runs inside a container, and cannot find out where the engine publishes"
              + " ports: set TESTCONTAINERS_HOST_OVERRIDE to that address, such as 127.0.0.1.",
          e);
    }
    try {
      DockerClientFactory.instance().client();
    } catch (RuntimeException e) {
      throw new IllegalStateException(
          "Testcontainers found the container engine but cannot use it: "
              + e.getMessage()
              + "\nIf this machine cannot pull the helper image testcontainers/ryuk, set"
              + " TESTCONTAINERS_RYUK_DISABLED=true.",
          e);
    }
    InetAddress address = InetAddress.getByName(host);
    return new ContainerEngine(
        address, address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null);
  }

  /** Returns the host at which the kit connects to published ports. */
  public String host() {
    return isLocal ? LOOPBACK : address.getHostAddress();
  }

  /**
   * Returns the bindings that publish a port. A local engine binds only the addresses that the
   * tests need, because test servers rarely have a password.
   */
  List<PortBinding> portBindings(ExposedPort port, int hostPort) {
    Stream<Binding> bindings =
        isLocal
            ? Stream.of(LOOPBACK, address.getHostAddress())
                .distinct()
                .map(ip -> Binding.bindIpAndPort(ip, hostPort))
            : Stream.of(Binding.bindPort(hostPort));
    return bindings.map(binding -> new PortBinding(binding, port)).toList();
  }

  /**
   * Returns whether a published port can be made to neither accept nor refuse connections. That
   * relies on how Linux treats a full accept queue.
   */
  public boolean canSilencePorts() {
    return isLocal && System.getProperty("os.name").equals("Linux");
  }
}
