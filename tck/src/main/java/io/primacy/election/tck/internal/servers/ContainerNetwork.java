package io.primacy.election.tck.internal.servers;

import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.Network.Ipam;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;

/**
 * A private network in which every server has a fixed name and address, like a real machine. By
 * default, a container's name stops resolving while it is down, and it may return with another
 * address. Servers that cache either result would then fail rules through no fault of the store.
 */
public final class ContainerNetwork implements AutoCloseable {

  private static final int MAX_ATTEMPTS = 3;

  private final Network network;
  private final String subnet;
  private final int serverCount;

  private ContainerNetwork(String subnet, int serverCount) {
    Ipam ipam = new Ipam().withConfig(new Ipam.Config().withSubnet(subnet));
    this.network = Network.builder().createNetworkCmdModifier(cmd -> cmd.withIpam(ipam)).build();
    this.subnet = subnet;
    this.serverCount = serverCount;
    network.getId(); // Creates the network.
  }

  public static ContainerNetwork create(int serverCount) {
    for (int attempt = 1; ; attempt++) {
      try {
        return new ContainerNetwork(freeSubnet(), serverCount);
      } catch (DockerException e) { // Another process may have taken the subnet meanwhile.
        if (attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /*
   * Finds a free IPv4 subnet by letting the engine create a temporary network. Fixed addresses need
   * an explicit subnet, but only the engine knows which ones are free.
   */
  private static String freeSubnet() {
    try (Network probe = Network.newNetwork()) {
      Ipam ipam =
          DockerClientFactory.instance()
              .client()
              .inspectNetworkCmd()
              .withNetworkId(probe.getId())
              .exec()
              .getIpam();
      return ipam.getConfig().stream()
          .map(Ipam.Config::getSubnet)
          .filter(subnet -> !subnet.contains(":"))
          .findFirst()
          .orElseThrow(() -> new IllegalStateException("The container engine must support IPv4."));
    }
  }

  public static String hostName(int server) {
    return "server" + server;
  }

  /**
   * Returns the address of a server in a subnet such as {@code 172.18.0.0/16}. The first address
   * belongs to the gateway, and the servers follow it.
   */
  static String address(String subnet, int server) {
    int lastOctetIndex = subnet.lastIndexOf('.') + 1;
    int gateway = Integer.parseInt(subnet.substring(lastOctetIndex, subnet.indexOf('/'))) + 1;
    return subnet.substring(0, lastOctetIndex) + (gateway + server);
  }

  /** Connects a container to this network. The container must not have been created yet. */
  public void attach(GenericContainer<?> container, int server) {
    container.withNetwork(network).withNetworkAliases(hostName(server));
    container.withCreateContainerCmdModifier(
        cmd -> cmd.withHostName(hostName(server)).withIpv4Address(address(subnet, server)));
    for (int other = 1; other <= serverCount; other++) {
      if (other != server) {
        container.withExtraHost(hostName(other), address(subnet, other));
      }
    }
  }

  @Override
  public void close() {
    network.close();
  }
}
