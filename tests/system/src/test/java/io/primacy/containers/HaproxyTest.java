package io.primacy.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.Processes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** HAProxy with the example configuration in front of two nodes. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("containers")
class HaproxyTest {

  private static final Path CONFIGURATION = Path.of("..", "..", "docs", "examples", "haproxy.cfg");

  @TempDir Path directory;

  private int front;

  @Test
  void trafficGoesToTheActiveNodeOnly() throws Exception {
    front = FreePorts.one();
    try (Nodes nodes = Nodes.start(directory);
        Service one = new Service("n1");
        Service two = new Service("n2")) {
      Process haproxy = haproxy(nodes.port("n1"), nodes.port("n2"), one, two);
      try {
        String first = nodes.awaitLeader();
        String second = Nodes.other(first);
        Nodes.await("traffic to " + first).until(() -> isOnlyService(first));
        for (int i = 0; i < 20; i++) {
          assertEquals(first, serviceNode());
        }

        try (Socket session = connect()) {
          assertEquals(first, reader(session).readLine());
          nodes.handOver(second);
          Nodes.await("traffic to " + second).until(() -> isOnlyService(second));
          session.setSoTimeout(30_000);
          assertEquals(
              -1, session.getInputStream().read(), "HAProxy must close connections to " + first);
        }
        for (int i = 0; i < 20; i++) {
          assertEquals(second, serviceNode());
        }
        assertEquals(503, nodes.status(first, "/leader"));

        nodes.kill(second);
        Nodes.await("traffic to " + first).until(() -> serviceNode().equals(first));

        nodes.kill(Nodes.WITNESS);
        Nodes.await("no traffic").until(() -> serviceNode().isEmpty());
        assertEquals(503, nodes.status(first, "/leader"));
        for (int i = 0; i < 20; i++) {
          assertEquals("", serviceNode());
        }
        assertTrue(haproxy.isAlive());
      } finally {
        haproxy.destroy();
        haproxy.waitFor();
      }
    }
  }

  /* A reload asks the old process to end in this way. It checks no node any more. */
  @Test
  void afterAReloadNoOldConnectionStaysOpen() throws Exception {
    front = FreePorts.one();
    HttpServer leader =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    leader.createContext(
        "/leader",
        exchange -> {
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    leader.start();
    try (Service one = new Service("n1");
        Service two = new Service("n2")) {
      Process haproxy = haproxy(leader.getAddress().getPort(), FreePorts.one(), one, two);
      try {
        Nodes.await("traffic to n1 only").until(() -> isOnlyService("n1"));
        try (Socket session = connect()) {
          assertEquals("n1", reader(session).readLine());
          Processes.signal("USR1", haproxy.pid());
          session.setSoTimeout(30_000); // Half of its own timeout for silent clients.
          assertEquals(-1, session.getInputStream().read());
        }
        assertTrue(haproxy.waitFor(30, TimeUnit.SECONDS));
      } finally {
        haproxy.destroyForcibly().waitFor();
      }
    } finally {
      leader.stop(0);
    }
  }

  private Process haproxy(int firstCheck, int secondCheck, Service one, Service two)
      throws IOException {
    Path log = directory.resolve("haproxy.log");
    ProcessBuilder builder =
        new ProcessBuilder("haproxy", "-db", "-f", CONFIGURATION.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    Map<String, String> environment = builder.environment();
    environment.put("FRONT", "127.0.0.1:" + front);
    environment.put("N1_SERVICE", one.address());
    environment.put("N2_SERVICE", two.address());
    environment.put("N1_CHECK_HOST", "127.0.0.1");
    environment.put("N1_CHECK_PORT", Integer.toString(firstCheck));
    environment.put("N2_CHECK_HOST", "127.0.0.1");
    environment.put("N2_CHECK_PORT", Integer.toString(secondCheck));
    Process haproxy = builder.start();
    try {
      Nodes.await("HAProxy listens")
          .until(() -> {
            assertTrue(haproxy.isAlive(), () -> text(log));
            try (Socket socket = connect()) {
              return socket.isConnected();
            } catch (IOException e) {
              return false;
            }
          });
    } catch (Exception e) {
      haproxy.destroyForcibly();
      throw new IOException(e);
    }
    return haproxy;
  }

  /* The node whose service a new connection reaches; empty if HAProxy refuses it. */
  private String serviceNode() throws IOException {
    try (Socket socket = connect()) {
      socket.setSoTimeout(10_000);
      String name = reader(socket).readLine();
      return name == null ? "" : name;
    } catch (java.net.SocketException reset) {
      return "";
    }
  }

  /* HAProxy takes turns until its first checks have ended. */
  private boolean isOnlyService(String node) throws IOException {
    for (int i = 0; i < 4; i++) {
      if (!serviceNode().equals(node)) {
        return false;
      }
    }
    return true;
  }

  private Socket connect() throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), front);
  }

  private static BufferedReader reader(Socket socket) throws IOException {
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
