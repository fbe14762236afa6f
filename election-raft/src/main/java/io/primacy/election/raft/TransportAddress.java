package io.primacy.election.raft;

import static java.util.Objects.requireNonNullElse;

import io.primacy.election.spi.embedded.OwnAddress;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jgroups.Global;
import org.jgroups.conf.ProtocolConfiguration;
import org.jgroups.protocols.BasicTCP;
import org.jgroups.protocols.MPING;
import org.jgroups.protocols.TP;
import org.jgroups.stack.Configurator;
import org.jgroups.stack.Protocol;
import org.jgroups.stack.ProtocolStack;
import org.jgroups.util.StackType;
import org.jgroups.util.Util;

/**
 * Completes the address of the transport in an operator's stack file from the voter's settings.
 *
 * <p>JGroups would fill the gaps from system properties, which are meant for the application's own
 * channel. A property counts here only if it repeats the voter's settings, so that voters can share
 * one file and each name its own address with properties.
 *
 * @param port the port in this voter's entry of the members
 */
record TransportAddress(OwnAddress address, int port) {

  /** Creates the protocols of a stack file, of which the first is the transport. */
  List<Protocol> createProtocols(List<ProtocolConfiguration> configs, boolean usesMulticast)
      throws Exception {
    Map<String, String> transport = configs.getFirst().getProperties();
    if (usesMulticast && address.listening().isAnyLocalAddress()) {
      transport.putIfAbsent("bind_addr", multicastInterface().getHostAddress());
    }
    Map<String, String> wanted = complete(transport);
    // These are copies, because JGroups removes each attribute that it has applied.
    var attributes = configs.stream().map(config -> new HashMap<>(config.getProperties())).toList();
    List<Protocol> created =
        Configurator.createProtocolsAndInitializeAttrs(configs, new ProtocolStack());
    restore((TP) created.getFirst(), wanted);
    for (int i = 1; i < created.size(); i++) {
      if (created.get(i) instanceof MPING discovery) {
        restore(discovery, attributes.get(i));
      }
    }
    return created;
  }

  /* Multicast cannot use the wildcard address. The first real interface is JGroups' own default. */
  private InetAddress multicastInterface() throws SocketException {
    return names(Global.BIND_ADDR, address.advertised())
        ? address.advertised()
        : requireNonNullElse(Util.getNonLoopbackAddress(), InetAddress.getLoopbackAddress());
  }

  /**
   * Sets the attributes from which JGroups is about to create the transport.
   *
   * @return the attributes to pass to {@link #restore}
   */
  private Map<String, String> complete(Map<String, String> attributes) {
    if (!attributes.containsKey("bind_addr") && !address.listening().equals(address.advertised())) {
      attributes.putIfAbsent("external_addr", address.advertised().getHostAddress());
    }
    if (names(Global.EXTERNAL_ADDR, address.advertised())) {
      attributes.put("external_addr", address.advertised().getHostAddress());
    }
    if (!attributes.containsKey("bind_port") || namesPort(Global.BIND_PORT)) {
      attributes.put("bind_port", Integer.toString(port));
    }
    if (namesPort(Global.EXTERNAL_PORT)) {
      attributes.put("external_port", Integer.toString(port));
    }
    Map<String, String> wanted = new HashMap<>(attributes);
    if (!attributes.containsKey("bind_addr") || names(Global.BIND_ADDR, address.listening())) {
      wanted.put("bind_addr", address.listening().getHostAddress());
      // JGroups rejects the wildcard address while it creates the protocols, so it gets a stand-in.
      attributes.put(
          "bind_addr", address.listening() instanceof Inet6Address ? "::1" : "127.0.0.1");
    }
    return wanted;
  }

  /**
   * Sets the real address, and undoes what JGroups has taken from system properties nevertheless.
   * It prefers the property to the attribute {@code bind_addr}, and the other attributes have no
   * value that means "none".
   */
  private void restore(TP transport, Map<String, String> attributes) throws Exception {
    assignBindAddress(transport, attributes);
    if (!attributes.containsKey("external_addr")) {
      transport.setExternalAddr(null);
    }
    if (!attributes.containsKey("external_port")) {
      transport.setExternalPort(0);
    }
    if (transport instanceof BasicTCP tcp
        && !attributes.containsKey("client_bind_addr")
        && !address.listening().equals(tcp.getClientBindAddr())) {
      tcp.setClientBindAddr(null);
    }
  }

  private static void restore(MPING discovery, Map<String, String> attributes) throws Exception {
    if (attributes.containsKey("bind_addr")) {
      assignBindAddress(discovery, attributes);
    } else if (!attributes.containsKey("bind_interface")) {
      discovery.setBindAddr(null); // It then takes the transport's address.
    }
  }

  private static void assignBindAddress(Protocol protocol, Map<String, String> attributes)
      throws Exception {
    Configurator.resolveAndAssignField(
        protocol,
        Util.getField(protocol.getClass(), "bind_addr"),
        new HashMap<>(attributes),
        Util.getIpStackType());
  }

  private boolean namesPort(String property) {
    return Integer.toString(port).equals(System.getProperty(property));
  }

  private static boolean names(String property, InetAddress expected) {
    String value = System.getProperty(property);
    StackType version = expected instanceof Inet6Address ? StackType.IPv6 : StackType.IPv4;
    try {
      return value != null && expected.equals(Util.getAddress(value, version));
    } catch (Exception _) {
      return false; // It is the application's own channel that has to report an unusable value.
    }
  }
}
