package io.primacy.election.zookeeper;

import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * Makes the DNS lookups that come before a connection, and reports those that are slow or fail.
 * They would otherwise look like servers that do not answer.
 *
 * <p>It never remembers the address for a name, because another ensemble may get that address.
 */
final class NameLookups {

  private static final Logger LOG = System.getLogger(NameLookups.class.getName());

  private static final Duration SLOW = Duration.ofSeconds(1);
  private static final Pattern ADDRESS = Pattern.compile("[\\d.]+|.*:.*");
  private static final String ADVICE =
      " Check the name servers, or add the ZooKeeper servers to /etc/hosts.";

  private final SaslSetup sasl;
  private final boolean usesTls;
  private final EventLoop loop;
  private final Consumer<String> problems;

  /** The listed IP addresses, each with the name that its certificate is checked against. */
  private final Map<String, InetAddress> named = new ConcurrentHashMap<>();

  private final Set<String> refreshing = ConcurrentHashMap.newKeySet();

  NameLookups(ClientSetup setup, EventLoop loop, Consumer<String> problems) {
    this.sasl = setup.sasl();
    this.usesTls = setup.config().getBoolean(ZKClientConfig.SECURE_CLIENT);
    this.loop = loop;
    this.problems = problems;
  }

  /** Finds in advance what {@link #withName} would otherwise wait for when a server fails. */
  void prepare(List<InetSocketAddress> servers) {
    servers.stream()
        .map(InetSocketAddress::getHostString)
        .filter(this::needsNameForTls)
        .forEach(this::refreshName);
  }

  InetAddress[] addressesOf(String host) throws UnknownHostException {
    if (ADDRESS.matcher(host).matches()) {
      return InetAddress.getAllByName(host);
    }
    Registration timer = reportIfSlow("the address of " + host);
    try {
      return InetAddress.getAllByName(host);
    } catch (UnknownHostException e) {
      problems.accept(
          "DNS has no address for "
              + host
              + ", which primacy.election.zookeeper.connect lists."
              + ADVICE);
      throw e;
    } finally {
      timer.close();
    }
  }

  /** Makes the reverse lookup that a login or TLS needs. The returned address holds its result. */
  InetSocketAddress withName(InetSocketAddress server) {
    InetAddress address = server.getAddress();
    boolean forLogin = sasl.needsCanonicalName();
    if (address == null || !(forLogin || needsNameForTls(server.getHostString()))) {
      return server;
    }
    InetAddress known = named.get(address.getHostAddress());
    if (known != null && !forLogin) {
      refreshName(address.getHostAddress());
      return new InetSocketAddress(known, server.getPort());
    }
    Registration timer = reportIfSlow("the name of " + address.getHostAddress());
    String name = forLogin ? address.getCanonicalHostName() : findName(address);
    timer.close();
    LOG.log(Level.DEBUG, "The name of {0} is {1}", address.getHostAddress(), name);
    return server;
  }

  /*
   * As a side effect of the reverse lookup that SaslSetup avoids, ZooKeeper's client checks a
   * certificate against the name of a listed address. Installations depend on that.
   */
  private boolean needsNameForTls(String host) {
    return usesTls && ADDRESS.matcher(host).matches() && sasl.avoidsLookup();
  }

  /* A failed lookup returns the address, which must not replace a name. */
  private String findName(InetAddress address) {
    String name = address.getHostName();
    String literal = address.getHostAddress();
    named.merge(literal, address, (before, now) -> name.equals(literal) ? before : now);
    return name;
  }

  private void refreshName(String literal) {
    if (!refreshing.add(literal)) {
      return;
    }
    Runnable lookup =
        () -> {
          try {
            findName(InetAddress.getByName(literal));
          } catch (UnknownHostException e) {
            LOG.log(Level.DEBUG, "Not an IP address: " + literal, e); // Connecting fails too.
          } finally {
            refreshing.remove(literal);
          }
        };
    try {
      ZookeeperThreads.daemon("zookeeper-names", lookup).start();
    } catch (OutOfMemoryError noThread) {
      refreshing.remove(literal); // The next connection tries again.
    }
  }

  private Registration reportIfSlow(String what) {
    String problem =
        "DNS takes more than %s s to find %s, which delays the connection to ZooKeeper."
            .formatted(SLOW.toSeconds(), what);
    return loop.schedule(SLOW, () -> problems.accept(problem + ADVICE));
  }
}
