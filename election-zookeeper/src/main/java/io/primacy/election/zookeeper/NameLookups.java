package io.primacy.election.zookeeper;

import io.primacy.election.internal.stores.DaemonThreads;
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
 * Performs the DNS lookups that precede a connection, and reports slow or failed lookups, which
 * would otherwise be mistaken for unresponsive servers.
 *
 * <p>The address of a host name is never cached here, because the address may be reassigned to a
 * server of another ensemble.
 */
final class NameLookups {

  private static final Logger LOG = System.getLogger(NameLookups.class.getName());

  private static final Duration SLOW_LOOKUP_THRESHOLD = Duration.ofSeconds(1);
  private static final Pattern IP_LITERAL = Pattern.compile("[\\d.]+|.*:.*");
  private static final String ADVICE =
      " Check the name servers, or add the ZooKeeper servers to /etc/hosts.";

  private final SaslSetup sasl;
  private final boolean usesTls;
  private final EventLoop loop;
  private final Consumer<String> problemListener;

  /**
   * The results of reverse lookups, by IP address in the connect string. Each value carries the
   * host name that the server's certificate is checked against.
   */
  private final Map<String, InetAddress> reverseLookupCache = new ConcurrentHashMap<>();

  private final Set<String> refreshing = ConcurrentHashMap.newKeySet();

  NameLookups(ClientSetup setup, EventLoop loop, Consumer<String> problemListener) {
    this.sasl = setup.sasl();
    this.usesTls = setup.config().getBoolean(ZKClientConfig.SECURE_CLIENT);
    this.loop = loop;
    this.problemListener = problemListener;
  }

  /**
   * Starts the reverse lookups for TLS in the background, so that {@link #withHostName} need not
   * wait for DNS when the client has to switch servers.
   */
  void prefetchHostNames(List<InetSocketAddress> servers) {
    servers.stream()
        .map(InetSocketAddress::getHostString)
        .filter(this::needsNameForTls)
        .forEach(this::refreshNameInBackground);
  }

  InetAddress[] resolve(String host) throws UnknownHostException {
    if (IP_LITERAL.matcher(host).matches()) {
      return InetAddress.getAllByName(host);
    }
    Registration timer = reportIfSlow("the address of " + host);
    try {
      return InetAddress.getAllByName(host);
    } catch (UnknownHostException e) {
      problemListener.accept(
          "DNS has no address for "
              + host
              + ", which primacy.election.zookeeper.connect lists."
              + ADVICE);
      throw e;
    } finally {
      timer.close();
    }
  }

  /**
   * Performs a reverse lookup of the server if a SASL login or TLS needs its host name. The
   * returned address caches that name.
   */
  InetSocketAddress withHostName(InetSocketAddress server) {
    InetAddress address = server.getAddress();
    boolean forLogin = sasl.needsCanonicalName();
    if (address == null || !(forLogin || needsNameForTls(server.getHostString()))) {
      return server;
    }
    InetAddress cached = reverseLookupCache.get(address.getHostAddress());
    if (cached != null && !forLogin) {
      refreshNameInBackground(address.getHostAddress());
      return new InetSocketAddress(cached, server.getPort());
    }
    Registration timer = reportIfSlow("the name of " + address.getHostAddress());
    String name = forLogin ? address.getCanonicalHostName() : reverseLookup(address);
    timer.close();
    LOG.log(Level.DEBUG, "The name of {0} is {1}", address.getHostAddress(), name);
    return server;
  }

  /*
   * Returns whether TLS needs a reverse lookup of this host. ZooKeeper's client normally looks up a
   * listed IP address for SASL, and as a side effect checks the server's certificate against the
   * resulting name. Installations depend on that, so this class performs the lookup when SaslSetup
   * has suppressed it.
   */
  private boolean needsNameForTls(String host) {
    return usesTls && IP_LITERAL.matcher(host).matches() && sasl.avoidsReverseLookup();
  }

  /*
   * Looks up and caches the host name of an address. A failed lookup returns the IP address as
   * text, which must not replace a name that was found earlier.
   */
  private String reverseLookup(InetAddress address) {
    String name = address.getHostName();
    String literal = address.getHostAddress();
    reverseLookupCache.merge(
        literal, address, (previous, latest) -> name.equals(literal) ? previous : latest);
    return name;
  }

  private void refreshNameInBackground(String literal) {
    if (!refreshing.add(literal)) {
      return;
    }
    Runnable lookup =
        () -> {
          try {
            reverseLookup(InetAddress.getByName(literal));
          } catch (UnknownHostException e) {
            // No warning is needed, because connecting to this address fails too.
            LOG.log(Level.DEBUG, "Not an IP address: " + literal, e);
          } finally {
            refreshing.remove(literal);
          }
        };
    try {
      DaemonThreads.create("zookeeper-names", lookup).start();
    } catch (OutOfMemoryError noThread) {
      refreshing.remove(literal); // The next connection tries again.
    }
  }

  /** Schedules the report of a slow lookup. The caller cancels it when the lookup returns. */
  private Registration reportIfSlow(String description) {
    String problem =
        "DNS takes more than %s s to find %s, which delays the connection to ZooKeeper."
            .formatted(SLOW_LOOKUP_THRESHOLD.toSeconds(), description);
    return loop.schedule(SLOW_LOOKUP_THRESHOLD, () -> problemListener.accept(problem + ADVICE));
  }
}
