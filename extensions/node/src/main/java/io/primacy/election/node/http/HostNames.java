package io.primacy.election.node.http;

import io.primacy.election.node.console.NodeThreads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The host names under which browsers may reach this machine. This prevents DNS rebinding, where an
 * attacker points their own name at this machine so that their pages can read the responses in a
 * visitor's browser. IP addresses are always allowed.
 */
final class HostNames {

  private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[.*]|.*:.*");

  private volatile Set<String> names;

  /**
   * Allows {@code localhost} and the configured names. The machine's own names are added in the
   * background, because looking them up can take seconds.
   *
   * @param configured further names, for example that of a proxy
   */
  HostNames(Collection<String> configured) {
    Set<String> known = new HashSet<>(Set.of("localhost"));
    configured.forEach(name -> known.add(normalize(name)));
    names = Set.copyOf(known);
    NodeThreads.start("host-names", () -> addMachineNames(known));
  }

  private void addMachineNames(Set<String> known) {
    try {
      InetAddress machine = InetAddress.getLocalHost();
      known.add(normalize(machine.getHostName()));
      known.add(normalize(machine.getCanonicalHostName()));
      names = Set.copyOf(known);
    } catch (UnknownHostException _) {
      // The machine's name does not resolve, so no browser can use it.
    }
  }

  /** Returns whether a request with this host, without the port, is for this machine. */
  boolean contains(String host) {
    return IP_ADDRESS.matcher(host).matches() || names.contains(normalize(host));
  }

  private static String normalize(String name) {
    return name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }
}
