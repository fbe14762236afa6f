package io.primacy.election.raft;

import io.primacy.election.spi.embedded.VoterAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** The address where a voter accepts clients. */
record ClientEndpoint(String host, int port) {

  /** The client port's offset from the port that voters use among themselves. */
  static final int PORT_OFFSET = 1;

  /**
   * Parses {@code host:port}, where the host may be {@code [::1]}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  static ClientEndpoint parse(String text) {
    VoterAddress parsed = VoterAddress.at("", text);
    return new ClientEndpoint(parsed.host(), parsed.port());
  }

  static ClientEndpoint forVoter(VoterAddress voter) {
    return new ClientEndpoint(voter.host(), voter.port() + PORT_OFFSET);
  }

  InetSocketAddress address() {
    return new InetSocketAddress(host, port);
  }

  /**
   * Opens a connection.
   *
   * @throws ConnectException if the connection is refused, or the socket has connected to itself. A
   *     socket connects to itself when no process listens on the port and the kernel chooses the
   *     same port as the local one. The voter would then be unable to bind its port.
   */
  Socket connect(int timeoutMillis) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(address(), timeoutMillis);
      if (socket.getLocalSocketAddress().equals(socket.getRemoteSocketAddress())) {
        socket.setSoLinger(/* on= */ true, 0); // Otherwise the port stays in use for a minute.
        throw new ConnectException("Connection refused (the socket connected to itself)");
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
