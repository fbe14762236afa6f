package io.primacy.election.spi.embedded;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

/**
 * The current IP addresses of the local voter.
 *
 * @param listening the address that it binds its ports to
 * @param advertised the address at which it tells the other voters to reach it
 */
public record OwnAddress(InetAddress listening, InetAddress advertised) {

  /** Looks up names and routes. Can block. */
  public interface Network {

    /** The resolver and the routes of this machine. */
    Network SYSTEM = new SystemNetwork();

    /** Returns the addresses of a host; empty if its name does not resolve at the moment. */
    List<InetAddress> resolve(String host);

    /** Returns the local address from which this machine would connect to the destination. */
    Optional<InetAddress> sourceFor(InetAddress destination);

    /** Returns whether this machine can listen at an address. */
    boolean isLocal(InetAddress address);
  }

  /**
   * Finds a voter's address.
   *
   * @param bind the value of {@link VoterSettings#BIND}
   * @param previous the previous result, whose addresses are kept while a host name does not
   *     resolve, or still resolves to them
   * @throws UnknownHostException if a host name does not resolve to this machine, which may be
   *     temporary
   */
  public static OwnAddress find(
      VoterAddress self,
      List<VoterAddress> members,
      Optional<String> bind,
      Optional<OwnAddress> previous,
      Network network)
      throws UnknownHostException {
    InetAddress advertised = resolve(self.host(), previous.map(OwnAddress::advertised), network);
    String listeningHost = bind.orElse(self.host());
    Optional<InetAddress> bound =
        listeningHost.equals(self.host())
            ? Optional.empty()
            : Optional.of(resolve(listeningHost, previous.map(OwnAddress::listening), network));
    if (advertised.isLoopbackAddress() && isMachineName(self.host())) {
      // Debian and Ubuntu map a machine's own name to 127.0.1.1, which no other machine can reach.
      // If another voter is remote, advertise a specific bind address, or else the local address on
      // the route to that voter.
      advertised =
          sourceAddressForPeers(members, network)
              .map(route -> bound.filter(chosen -> !chosen.isAnyLocalAddress()).orElse(route))
              .or(() -> previous.map(OwnAddress::advertised).filter(at -> !at.isLoopbackAddress()))
              .orElse(advertised);
    }
    InetAddress listening = bound.orElse(advertised);
    if (isMachineName(listeningHost) && !network.isLocal(listening)) {
      throw new UnknownHostException(
          "its name "
              + listeningHost
              + " resolves to "
              + listening.getHostAddress()
              + ", which is not an address of this machine. If another machine has replaced this"
              + " one, stop this voter for good. Otherwise wait for DNS, or correct"
              + " the setting members or bind");
    }
    return new OwnAddress(listening, advertised);
  }

  /**
   * Returns whether the host is the name of a machine. Returns false for IP addresses and
   * localhost, whose meaning never changes.
   */
  public static boolean isMachineName(String host) {
    return !host.contains(":") && !host.matches("[\\d.]+") && !host.equalsIgnoreCase("localhost");
  }

  private static InetAddress resolve(String host, Optional<InetAddress> previous, Network network)
      throws UnknownHostException {
    List<InetAddress> found = network.resolve(host);
    return previous
        .filter(known -> found.isEmpty() || found.contains(known))
        .or(() -> found.stream().filter(network::isLocal).findFirst())
        .or(() -> found.stream().findFirst())
        .orElseThrow(() ->
            new UnknownHostException(
                "its name "
                    + host
                    + " has no address. Wait for DNS, or correct the setting members or"
                    + " bind. On Kubernetes, the headless Service needs"
                    + " publishNotReadyAddresses: true"));
  }

  private static Optional<InetAddress> sourceAddressForPeers(
      List<VoterAddress> members, Network network) {
    return members.stream()
        .flatMap(member -> network.resolve(member.host()).stream().limit(1))
        .filter(address -> !address.isLoopbackAddress())
        .flatMap(address -> network.sourceFor(address).stream())
        .findFirst();
  }

  private static final class SystemNetwork implements Network {

    private static final int DISCARD_PORT = 9;

    @Override
    public List<InetAddress> resolve(String host) {
      try {
        return List.of(InetAddress.getAllByName(host));
      } catch (UnknownHostException _) {
        return List.of();
      }
    }

    /* Connecting a datagram socket only consults the routing table; it sends nothing. */
    @Override
    public Optional<InetAddress> sourceFor(InetAddress destination) {
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.connect(new InetSocketAddress(destination, DISCARD_PORT));
        return Optional.of(socket.getLocalAddress()).filter(source -> !source.isAnyLocalAddress());
      } catch (IOException noRoute) {
        return Optional.empty();
      }
    }

    @Override
    public boolean isLocal(InetAddress address) {
      try (Socket socket = new Socket()) {
        socket.bind(new InetSocketAddress(address, 0));
        return true;
      } catch (IOException e) {
        return !(e instanceof BindException); // Opening the real port reports other failures.
      }
    }
  }
}
