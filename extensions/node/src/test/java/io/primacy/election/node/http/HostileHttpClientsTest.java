package io.primacy.election.node.http;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.primacy.election.node.config.HttpConfig;
import io.primacy.election.node.console.Json;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.NeedsLinux;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Slow clients must not keep the server from answering other clients. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("service")
class HostileHttpClientsTest {

  private static final int SLOW_CLIENTS = 150; // More than the server keeps open.
  private static final int LARGE = 16 << 20; // More than the system keeps for a client.
  private static final String UNFINISHED = "GET /live HTTP/1.1\r\nX: ";

  private final Logger logger = (Logger) LoggerFactory.getLogger(ConnectionLimits.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final List<Socket> sockets = new ArrayList<>();
  private HttpConfig config;
  private EndpointServer server;

  @BeforeEach
  void open() throws IOException {
    config = new HttpConfig("127.0.0.1", FreePorts.one());
    Endpoint live = ask -> Endpoint.Response.json(Endpoint.Response.OK, Json.object());
    Endpoint large =
        ask -> new Endpoint.Response(Endpoint.Response.OK, "text/plain", "x".repeat(LARGE));
    server = EndpointServer.open(config, "n1", Map.of("live", live, "large", large));
    log.start();
    logger.setLevel(Level.WARN); // Commands that ran earlier in this process log only errors.
    logger.addAppender(log);
  }

  @AfterEach
  void close() throws IOException {
    logger.detachAppender(log);
    for (Socket socket : sockets) {
      socket.close();
    }
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.0.0.2"})
  @NeedsLinux("loopback addresses besides 127.0.0.1")
  void probesAreAnsweredWhileSlowClientsTakeAllConnections(String attacker) throws Exception {
    Web web = new Web(config.port());
    assertEquals(200, web.ask("GET", "/live").status()); // The first request loads the client.
    for (int i = 0; i < SLOW_CLIENTS; i++) {
      connect(attacker, UNFINISHED);
    }
    long before = System.nanoTime();
    assertEquals(200, web.ask("GET", "/live").status());
    Duration took = Duration.ofNanos(System.nanoTime() - before);
    // Slow clients are disconnected then in any case.
    assertThat(took).isLessThan(ConnectionLimits.MAX_LIFETIME);

    // On a busy machine, the server answers before it has accepted all slow clients.
    await("a warning")
        .atMost(ConnectionLimits.MAX_LIFETIME.minusNanos(System.nanoTime() - before))
        .until(() -> !log.list.isEmpty());
    List<String> lines = log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    assertEquals(1, lines.size(), lines.toString());
    assertThat(lines.get(0)).startsWith("Closed an HTTP connection from " + attacker + ": ");
  }

  @Test
  @NeedsLinux("loopback addresses besides 127.0.0.1")
  void clientsThatSendOrReadSlowlyAreDisconnected() throws Exception {
    Map<String, Socket> connected = new LinkedHashMap<>();
    for (String start :
        List.of(
            "",
            UNFINISHED,
            "POST /live HTTP/1.1\r\nHost: a\r\nContent-Length: 1000\r\n\r\n",
            "GET /large HTTP/1.1\r\nHost: a\r\n\r\n")) {
      connected.put(start, connect("127.0.0.2", start));
    }
    await()
        .atMost(ConnectionLimits.MAX_LIFETIME.multipliedBy(2))
        .pollInterval(Duration.ofMillis(100))
        .untilAsserted(() -> {
          connected.values().removeIf(socket -> !goOn(socket));
          assertEquals(Set.of(), connected.keySet());
        });
  }

  private Socket connect(String from, String start) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(4096);
    socket.bind(new InetSocketAddress(from, 0));
    socket.connect(new InetSocketAddress(config.bind(), config.port()));
    socket.getOutputStream().write(start.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  /** Sends and reads a little; false if the server has closed the connection. */
  private static boolean goOn(Socket socket) {
    try {
      socket.getOutputStream().write('x');
      InputStream in = socket.getInputStream();
      in.skipNBytes(Math.min(in.available(), 1000));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
