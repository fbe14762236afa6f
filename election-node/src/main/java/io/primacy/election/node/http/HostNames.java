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
 * The names of this machine for browsers. The owner of any other name can let it lead to this
 * machine, and then his pages can read the answers in the browser of a visitor. With an address, no
 * such name is involved.
 */
final class HostNames {

  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[.*]|.*:.*");

  private volatile Set<String> names;

  /**
   * Looks the names of the machine up on a thread of its own, because this can take seconds.
   *
   * @param configured further names, for example that of a proxy
   */
  HostNames(Collection<String> configured) {
    Set<String> known = new HashSet<>(Set.of("localhost"));
    configured.forEach(name -> known.add(plain(name)));
    names = Set.copyOf(known);
    NodeThreads.start("host-names", () -> addOwn(known));
  }

  private void addOwn(Set<String> known) {
    try {
      InetAddress machine = InetAddress.getLocalHost();
      known.add(plain(machine.getHostName()));
      known.add(plain(machine.getCanonicalHostName()));
      names = Set.copyOf(known);
    } catch (UnknownHostException e) {
      // The machine has a name without an address, so no browser can use it.
    }
  }

  /** Whether a request with this host, without the port, is for this machine. */
  boolean contains(String host) {
    return ADDRESS.matcher(host).matches() || names.contains(plain(host));
  }

  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
  }
}
