package io.primacy.election.raft;

import io.primacy.election.spi.embedded.VoterAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** The address where a voter accepts clients. */
record ClientEndpoint(String host, int port) {

  /** The distance from the port that a voter uses for the other voters. */
  static final int PORT_OFFSET = 1;

  /**
   * Reads {@code host:port}, where the host may be {@code [::1]}.
   *
   * @throws IllegalArgumentException when it is something else
   */
  static ClientEndpoint parse(String text) {
    VoterAddress at = VoterAddress.at("", text);
    return new ClientEndpoint(at.host(), at.port());
  }

  static ClientEndpoint ofClients(VoterAddress voter) {
    return new ClientEndpoint(voter.host(), voter.port() + PORT_OFFSET);
  }

  InetSocketAddress address() {
    return new InetSocketAddress(host, port);
  }

  /**
   * Opens a connection.
   *
   * @throws ConnectException also if the socket has connected to itself. That happens when no
   *     process listens on the port and the kernel chooses the same port as the local one. The
   *     voter could then not use its port.
   */
  Socket connect(int timeoutMillis) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(address(), timeoutMillis);
      if (socket.getLocalSocketAddress().equals(socket.getRemoteSocketAddress())) {
        socket.setSoLinger(true, 0); // Otherwise the port stays in use for a minute.
        throw new ConnectException("Connection refused (it reached itself)");
      }
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
