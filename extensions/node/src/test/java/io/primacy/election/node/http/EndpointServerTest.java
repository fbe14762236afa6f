package io.primacy.election.node.http;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.ConfigurationException;
import io.primacy.election.node.config.HttpConfig;
import io.primacy.election.node.console.Json;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EndpointServerTest {

  private static final Endpoint YES =
      ask ->
          Endpoint.Response.json(
              Endpoint.Response.OK, Json.object().put("named", ask.election().orElse("")));
  private static final Endpoint NO =
      ask -> Endpoint.Response.problem(Endpoint.Response.UNAVAILABLE, "not now");
  private static final Endpoint BROKEN =
      ask -> {
        throw new IllegalStateException("on purpose");
      };

  private HttpConfig config;
  private EndpointServer server;
  private Web web;

  @BeforeEach
  void open() throws IOException {
    config = new HttpConfig("127.0.0.1", FreePorts.one());
    server = EndpointServer.open(config, "n1", Map.of("yes", YES, "no", NO, "broken", BROKEN));
    web = new Web(config.port());
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void getReturnsTheStateAndItsReason() throws Exception {
    Web.Reply yes = web.ask("GET", "/yes");
    assertEquals(200, yes.status());
    assertEquals("{\"named\":\"\"}\n", yes.body());
    assertEquals("application/json", yes.header("content-type"));
    assertEquals("no-store", yes.header("cache-control"));
    assertEquals("", yes.header("server"));

    Web.Reply no = web.ask("GET", "/no");
    assertEquals(503, no.status());
    assertEquals("{\"problem\":\"not now\"}\n", no.body());
  }

  @Test
  void headIsGetWithoutTheBody() throws Exception {
    for (String path : List.of("/yes", "/no", "/nowhere")) {
      Web.Reply get = web.ask("GET", path);
      Web.Reply head = web.ask("HEAD", path);
      assertEquals(get.status(), head.status(), path);
      assertEquals("", head.body(), path);
      assertEquals(get.header("content-type"), head.header("content-type"), path);
      assertEquals(get.header("content-length"), head.header("content-length"), path);
      assertEquals(get.body().length() + "", head.header("content-length"), path);
    }
  }

  @Test
  void optionsReturnsTheStatusAndTheAllowedMethods() throws Exception {
    for (String path : List.of("/yes", "/no", "/nowhere")) {
      Web.Reply options = web.ask("OPTIONS", path);
      assertEquals(web.ask("GET", path).status(), options.status(), path);
      assertEquals("GET, HEAD, OPTIONS", options.header("allow"), path);
      assertEquals("0", options.header("content-length"), path);
      assertEquals("", options.body(), path);
    }
  }

  @Test
  void otherMethodsAreRefused() throws Exception {
    for (String method : List.of("POST", "PUT", "DELETE", "PATCH", "TRACE", "BREW")) {
      Web.Reply refused = web.ask(method, "/yes");
      assertEquals(405, refused.status(), method);
      assertEquals("GET, HEAD, OPTIONS", refused.header("allow"), method);
    }
  }

  @Test
  void anElectionIsNamedInThePathOrAsAParameter() throws Exception {
    assertEquals("{\"named\":\"ledger\"}\n", web.ask("GET", "/yes/ledger").body());
    assertEquals("{\"named\":\"ledger\"}\n", web.ask("GET", "/yes?election=ledger").body());
    assertEquals(400, web.ask("GET", "/yes/ledger?election=ledger").status());
    assertEquals(400, web.ask("GET", "/yes?election=a&election=b").status());
    assertEquals(400, web.ask("GET", "/yes?electoin=a").status());
  }

  @Test
  void aMissingElectionIsReportedWithTheExistingOnes() throws Exception {
    for (String path : List.of("/", "/nowhere", "/yes/a/b", "/YES")) {
      Web.Reply reply = web.ask("GET", path);
      assertEquals(404, reply.status(), path);
      assertEquals("{\"problem\":\"There are: /broken, /no, /yes.\"}\n", reply.body(), path);
    }
  }

  /* A page of another site can reach this machine under the name of that site. */
  @Test
  void onlyTheStatusPageAndItsDataNeedANameOfThisMachine() throws Exception {
    HttpConfig proxied =
        new HttpConfig("127.0.0.1", FreePorts.one(), List.of("Primacy.Example.com"));
    Map<String, Endpoint> all =
        Map.of("", YES, "cluster", YES, "status", YES, "leader", YES, "metrics", YES, "live", YES);
    EndpointServer node = EndpointServer.open(proxied, "n1", all);
    try (node) {
      for (String path : List.of("", "cluster", "status", "status/ledger")) {
        for (String host :
            List.of(
                "127.0.0.1", "10.0.0.1:8440", "[::1]:8440", "localhost", "primacy.example.com.")) {
          assertEquals("200", status(proxied.port(), path, host), path + " of " + host);
        }
        for (String host : List.of("attacker.example", "127.0.0.1.attacker.example:8440")) {
          assertEquals("421", status(proxied.port(), path, host), path + " of " + host);
        }
      }
      for (String path : List.of("leader", "leader/ledger", "metrics", "live")) {
        assertEquals("200", status(proxied.port(), path, "any.example"), path);
      }
      String own = InetAddress.getLocalHost().getHostName();
      // The server looks up its own name after it has started.
      await().until(() -> status(proxied.port(), "", own), "200"::equals);
    }
  }

  private static String status(int port, String path, String host) throws IOException {
    return new Web(port)
        .raw("GET /" + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
        .split(" ", 3)[1];
  }

  @Test
  void anUnreadableMessageIsRefusedWithoutAnEffect() throws Exception {
    for (String raw :
        List.of(
            "GET /yes HTTP/1.1\r\n\r\n",
            "GET /yes HTTP/9.9\r\nHost: a\r\n\r\n",
            "nonsense\r\n\r\n",
            "GET /%zz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n",
            "GET /yes?election=%zz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n",
            "GET /yes HTTP/1.1\r\nHost: a\r\nX: " + "x".repeat(10_000) + "\r\n\r\n")) {
      String reply = web.raw(raw);
      assertThat(reply).as(raw + reply).matches("(?s)HTTP/1.1 (4\\d\\d|505) .*");
      assertThat(reply).doesNotContain("jetty").doesNotContain("\tat ");
    }
    Web.Reply broken = web.ask("GET", "/broken");
    assertEquals(500, broken.status());
    assertThat(broken.body()).doesNotContain("on purpose");
    assertEquals(200, web.ask("GET", "/yes").status());
  }

  @Test
  void eachConnectionServesOneRequestAndSaysSo() throws Exception {
    String request = "GET /yes HTTP/1.1\r\nHost: a\r\nConnection: keep-alive\r\n\r\n";
    String replies = web.raw(request + request);
    assertThat(replies).startsWith("HTTP/1.1 200 ");
    assertThat(replies).contains("\r\nConnection: close\r\n");
    assertEquals(0, replies.lastIndexOf("HTTP/1.1"), replies);
  }

  @Test
  void aPortInUseCausesOneClearError() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int port = taken.getLocalPort();
      assertEquals(
          "primacy.http.port = "
              + port
              + ": another program listens on 127.0.0.1:"
              + port
              + ". Stop it, or write another port.",
          problem(new HttpConfig("127.0.0.1", port)));
    }
  }

  @Test
  void aNonLocalAddressCausesOneClearError() {
    assertEquals(
        "primacy.http.bind = 'no.such.host.invalid': no such host is known. Write an address of"
            + " this machine, or 127.0.0.1.",
        problem(new HttpConfig("no.such.host.invalid", config.port())));
    String elsewhere = problem(new HttpConfig("192.0.2.1", config.port()));
    assertThat(elsewhere).startsWith("primacy.http: cannot listen on 192.0.2.1:");
  }

  @Test
  void closingTheServerLeavesNothingBehind() throws Exception {
    server.close();
    server.close();

    try (ServerSocket free = new ServerSocket(config.port(), 1, InetAddress.getLoopbackAddress())) {
      assertTrue(free.isBound());
    }
    assertEquals(List.of(), threads().toList());
  }

  private static Stream<Thread> threads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("primacy-n1-http"))
        .filter(Thread::isAlive);
  }

  private static String problem(HttpConfig config) {
    List<String> problems =
        assertThrows(
                ConfigurationException.class,
                () -> EndpointServer.open(config, "n1", Map.of("yes", YES)).close())
            .problems();
    assertEquals(1, problems.size());
    return problems.get(0);
  }
}
