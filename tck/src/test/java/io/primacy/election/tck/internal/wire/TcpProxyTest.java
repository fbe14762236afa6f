package io.primacy.election.tck.internal.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the proxy counts requests and holds them back. */
class TcpProxyTest {

  private static final int PATIENCE_MILLIS = 20_000;

  private ServerSocket server;
  private TcpProxy proxy;

  @BeforeEach
  void open() throws IOException {
    server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    server.setSoTimeout(PATIENCE_MILLIS);
    proxy = new TcpProxy(server.getLocalPort());
  }

  @AfterEach
  void close() throws IOException {
    proxy.close();
    server.close();
  }

  private Socket client() throws IOException {
    String address = proxy.connect();
    int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
    Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
    client.setTcpNoDelay(true);
    return client;
  }

  private static void say(Socket client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(US_ASCII));
  }

  private static String hear(InputStream in, int length) throws IOException {
    return new String(in.readNBytes(length), US_ASCII);
  }

  @Test
  void bytesThatComeInPiecesAreCountedOnceForEachTimeTheyAreSent() throws IOException {
    LongSupplier count = proxy.countRequests("write 7".getBytes(US_ASCII));
    try (Socket client = client();
        Socket accepted = server.accept()) {
      accepted.setSoTimeout(PATIENCE_MILLIS);
      InputStream in = accepted.getInputStream();

      say(client, "read 7, wri");
      assertEquals("read 7, wri", hear(in, 11)); // The rest arrives in another read.
      say(client, "te 7, write 7");
      assertEquals("te 7, write 7", hear(in, 13));
      say(client, ", write 8");
      assertEquals(", write 8", hear(in, 9));

      assertEquals(2, count.getAsLong());
    }
  }

  @Test
  void requestsThatAreHeldArriveAfterTheirClientHasGone() throws IOException {
    LongSupplier count = proxy.countRequests("late".getBytes(US_ASCII));
    proxy.holdRequests();
    Socket client = client();
    try (Socket accepted = server.accept()) {
      say(client, "late");
      client.close();
      accepted.setSoTimeout(100);
      assertThrows(SocketTimeoutException.class, () -> accepted.getInputStream().read());
      accepted.setSoTimeout(PATIENCE_MILLIS);

      proxy.release();

      assertEquals("late", hear(accepted.getInputStream(), 4));
      assertEquals(1, count.getAsLong());
    }
  }
}
