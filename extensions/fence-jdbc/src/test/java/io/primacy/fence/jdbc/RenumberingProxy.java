package io.primacy.fence.jdbc;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Forwards the protocol of MySQL, but greets each client with a connection id of its own. */
final class RenumberingProxy implements AutoCloseable {

  private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());

  RenumberingProxy(int serverPort) throws IOException {
    var _ = Ledger.later(() -> acceptUntilClosed(serverPort));
  }

  private void acceptUntilClosed(int serverPort) throws IOException {
    while (true) {
      Socket client = listener.accept();
      var _ = Ledger.later(() -> forward(client, serverPort));
    }
  }

  int port() {
    return listener.getLocalPort();
  }

  private static void forward(Socket client, int serverPort) throws IOException {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      InputStream answers = server.getInputStream();
      byte[] header = answers.readNBytes(4);
      byte[] greeting = answers.readNBytes((header[0] & 0xff) | ((header[1] & 0xff) << 8));
      int endOfVersion = 1;
      while (greeting[endOfVersion] != 0) {
        endOfVersion++;
      }
      greeting[endOfVersion + 3]++; // The id follows, with its lowest byte first.
      client.getOutputStream().write(header);
      client.getOutputStream().write(greeting);
      var _ = Ledger.later(() -> answers.transferTo(client.getOutputStream()));
      client.getInputStream().transferTo(server.getOutputStream());
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
