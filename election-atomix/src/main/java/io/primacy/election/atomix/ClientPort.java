package io.primacy.election.atomix;

import io.atomix.utils.net.Address;
import io.primacy.election.atomix.Network.StaticMembership;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.embedded.OwnAddress;
import io.primacy.election.spi.embedded.VoterAddress;
import io.primacy.election.spi.embedded.VoterSettings;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Opens the port at which a client receives hints.
 *
 * <p>A node, its supervisor and the operator's commands read the same file, and so have the same
 * configured address. The node has priority. The others use the address while it is free, because
 * it may be the only one that a firewall lets the voters reach, and give it up when the node asks.
 * A client that gets no hints still notices changes by polling.
 */
final class ClientPort {

  private static final Logger LOG = System.getLogger(ClientPort.class.getName());
  private static final String RELEASE_SUBJECT = "primacy-release-port";
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(4);
  private static final int MAX_RELEASE_REQUESTS = 3;

  private final BackendContext context;
  private final Settings settings;
  private final EventLoop loop;
  private final Optional<AtomixTls> tls;

  ClientPort(BackendContext context, EventLoop loop, Optional<AtomixTls> tls) {
    this.context = context;
    this.settings = context.settings();
    this.loop = loop;
    this.tls = tls;
  }

  /**
   * Returns the client's network, which listens.
   *
   * @throws BackendException if no port can be used
   */
  Network open() {
    return settings
        .find(AtomixSettings.ADDRESS)
        .map(ClientPort::resolveHost)
        .map(configured -> context.clientOnly() ? borrow(configured) : claim(configured))
        .orElseGet(this::openAtFreePort);
  }

  private Network borrow(VoterAddress configured) {
    try {
      Network network = openAt(configured);
      network.stopListeningOnRequest(RELEASE_SUBJECT);
      return network;
    } catch (BackendException e) {
      LOG.log(Level.DEBUG, "Using a free port instead of " + configured.where(), e);
      return openAtFreePort();
    }
  }

  /* Asks more than once, because another command can take the port as soon as it is free. */
  private Network claim(VoterAddress configured) {
    for (int requests = 0; ; requests++) {
      try {
        return openAt(configured);
      } catch (BackendException taken) {
        if (requests == MAX_RELEASE_REQUESTS) {
          throw cannotListen(configured, taken);
        }
        askToRelease(configured);
      }
    }
  }

  private BackendException cannotListen(VoterAddress configured, BackendException failure) {
    return new BackendException(
        "This process cannot listen at "
            + bindHost(configured)
            + ":"
            + configured.port()
            + ": "
            + Objects.requireNonNullElse(failure.getCause(), failure).getMessage()
            + ". Stop what uses that port, such as another node or a suspended command; otherwise"
            + " correct primacy.election.atomix.address or bind.",
        failure);
  }

  private Network openAtFreePort() {
    return openAt(chooseClientAddress(settings.get(VoterSettings.MEMBERS)));
  }

  private Network openAt(VoterAddress address) {
    String name =
        "client-" + context.node() + "-" + Long.toHexString(context.environment().nonce());
    return Network.open(
        settings.get(VoterSettings.CLUSTER),
        StaticMembership.ofClient(name, address, settings.get(VoterSettings.MEMBERS)),
        bindHost(address),
        tls,
        context.callTimeout(),
        loop);
  }

  private String bindHost(VoterAddress address) {
    return settings.find(VoterSettings.BIND).orElse(address.host());
  }

  /* Asks whatever listens at this machine's port. Only the next attempt to listen shows the result. */
  private void askToRelease(VoterAddress configured) {
    OwnAddress.Network system = OwnAddress.Network.SYSTEM;
    Optional<InetAddress> local =
        system.resolve(bindHost(configured)).stream()
            .findFirst()
            .map(found -> found.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : found)
            .filter(system::isLocal);
    if (local.isEmpty()) {
      return;
    }
    Address holder = Address.from(local.get().getHostAddress(), configured.port());
    // The sender needs another address than the holder, or it would answer the request itself.
    NettyTransport sender =
        new NettyTransport(
            settings.get(VoterSettings.CLUSTER), Address.from(holder.host(), 0), tls, loop);
    try {
      sender
          .sendRequest(holder, RELEASE_SUBJECT, new byte[0], RELEASE_TIMEOUT)
          .get(RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // A holder that releases the port also closes this connection instead of answering.
      LOG.log(Level.DEBUG, "The request to release " + holder + " has ended", e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      sender.close();
    }
  }

  /*
   * Resolves the host name to an IP address, because voters do not look up clients' host names.
   */
  private static VoterAddress resolveHost(VoterAddress client) {
    try {
      return new VoterAddress(
          client.id(), InetAddress.getByName(client.host()).getHostAddress(), client.port());
    } catch (UnknownHostException e) {
      throw new BackendException(
          "The host in primacy.election.atomix.address = "
              + client.where()
              + " cannot be resolved. Correct it, or remove the setting.",
          e);
    }
  }

  /*
   * Chooses where this client receives hints: a free port on the local address that routes to the
   * voters. Tries each voter, because a host name may not resolve yet, or resolve to loopback on
   * this machine. If the voters cannot reach the chosen address, the client relies on polling.
   */
  private static VoterAddress chooseClientAddress(List<VoterAddress> voters) {
    OwnAddress.Network system = OwnAddress.Network.SYSTEM;
    InetAddress local =
        voters.stream()
            .flatMap(voter -> system.resolve(voter.host()).stream().limit(1))
            .flatMap(voter -> system.sourceFor(voter).stream())
            .filter(source -> !source.isLoopbackAddress())
            .findFirst()
            .orElseGet(InetAddress::getLoopbackAddress);
    try (ServerSocket free = new ServerSocket(0, 1, local)) {
      return new VoterAddress("client", local.getHostAddress(), free.getLocalPort());
    } catch (IOException e) {
      throw new BackendException(
          "This client finds no free port at %s: %s. Set primacy.election.atomix.address = host:port."
              .formatted(local.getHostAddress(), e),
          e);
    }
  }
}
