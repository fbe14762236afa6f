package io.primacy.election.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Elections;
import io.primacy.election.node.config.HttpConfig;
import io.primacy.election.node.metrics.NodeMetrics;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.internal.wire.Fuzzer;
import io.primacy.election.tck.sim.SimulatedStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** For any input, the server sends a valid HTTP response or disconnects, and keeps serving. */
class HttpFuzzTest {

  private static final Pattern HEAD =
      Pattern.compile("HTTP/1\\.1 [1-5]\\d\\d[^\r\n]*\r\n((?:[\\w-]+:[^\r\n]*\r\n)*)\r\n");
  private static final Pattern LENGTH = Pattern.compile("(?i)content-length: *(\\d+)\r\n");

  @Test
  void anyBytesAreAnsweredAsHttpDemandsOrNotAtAll() throws Exception {
    int port = FreePorts.one();
    Web web = new Web(port);
    try (SimulatedStore store = SimulatedStore.in(Environment.system());
        Elections elections = store.elections("n1")) {
      EndpointServer server =
          EndpointServer.open(new HttpConfig("127.0.0.1", port), "n1", endpoints(elections));
      try (server) {
        int[] asked = {0};
        Fuzzer.ofTexts(
                "GET /live HTTP/1.1\r\nHost: a\r\n\r\n",
                "HEAD /status?election=ledger HTTP/1.1\r\nHost: a\r\n\r\n",
                "OPTIONS /leader/ledger HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n",
                """
                GET /metrics HTTP/1.1\r
                Host: a\r
                Accept: application/openmetrics-text; q=0.5\r
                \r
                """,
                "POST /ready HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhello"
                    + "GET /ready HTTP/1.0\r\n\r\n",
                """
                PUT /x HTTP/1.1\r
                Host: a\r
                Expect: 100-continue\r
                Transfer-Encoding: chunked\r
                \r
                5\r
                hello\r
                0\r
                \r
                """)
            .run(bytes -> {
              requireHttp(reply(port, bytes));
              if (++asked[0] % 100 == 0) {
                assertEquals(200, web.ask("GET", "/live").status());
              }
            });
        assertEquals(200, web.ask("GET", "/live").status());
      }
    }
  }

  private static String reply(int port, byte[] bytes) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(2 * (int) ConnectionLimits.MAX_LIFETIME.toMillis());
      socket.getOutputStream().write(bytes);
      socket.shutdownOutput();
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (SocketException e) {
      return ""; // It hung up before it had read everything.
    }
  }

  /* One response after the other. Those to HEAD and OPTIONS have no body. */
  private static void requireHttp(String reply) {
    assertThat(reply).doesNotContain("jetty").doesNotContain("\tat ");
    int at = 0;
    while (at < reply.length()) {
      Matcher head = HEAD.matcher(reply).region(at, reply.length());
      assertTrue(head.lookingAt(), () -> "No response begins within: " + reply);
      at = head.end();
      Matcher length = LENGTH.matcher(head.group(1));
      if (length.find() && at < reply.length() && !reply.startsWith("HTTP/1.1 ", at)) {
        at += Integer.parseInt(length.group(1));
        assertThat(at).as(() -> "A body is cut off: " + reply).isLessThanOrEqualTo(reply.length());
      }
    }
  }

  private static Map<String, Endpoint> endpoints(Elections elections) {
    LifecycleState standby =
        new LifecycleState(LifecycleState.Phase.STANDBY, OptionalLong.empty(), Instant.EPOCH, "");
    NodeStatus node = new NodeStatus(elections, List.of("ledger"), name -> standby, List::of);
    return new NodeEndpoints.Endpoints(node, new NodeMetrics()).all();
  }
}
