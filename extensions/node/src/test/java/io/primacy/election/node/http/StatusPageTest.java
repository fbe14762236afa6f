package io.primacy.election.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Elections;
import io.primacy.election.node.config.HttpConfig;
import io.primacy.election.node.console.Json;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.internal.SnapshotCache;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class StatusPageTest {

  private static final Duration SOON = Duration.ofMinutes(2);
  private static final String REASON = "</script><script>alert('&')</script>";

  private static final LifecycleState STATE =
      new LifecycleState(LifecycleState.Phase.STANDBY, OptionalLong.empty(), Instant.EPOCH, "");

  private final VirtualTime time = VirtualTime.seeded(7);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Elections elections = store.elections("n1");
  private final SnapshotCache snapshot =
      new SnapshotCache(
          new NodeStatus(elections, List.of("ledger", "reports"), name -> STATE, List::of),
          Clock.systemUTC(),
          () -> time.time().nanoTime());

  @Test
  void allRequestsShareOneSnapshotAndItStaysWhileTheStoreIsDown() {
    lead();
    assertFalse(Json.object(snapshot.document()).has("status"), "it does not wait for the store");
    assertTrue(time.runUntil(() -> Json.object(snapshot.document()).has("status"), SOON));

    JsonNode first = json();
    JsonNode ledger = first.path("status").path("elections").path(0);
    assertEquals("n1", ledger.path("leader").path("node").asString());
    assertTrue(ledger.path("candidates").path(0).path("session").path("open").asBoolean());
    assertEquals(REASON, ledger.path("directives").path(0).path("reason").asString());
    assertEquals(
        "reports", first.path("status").path("elections").path(1).path("election").asString());
    for (int i = 0; i < 100; i++) {
      time.advance(Duration.ofMillis(1));
      assertEquals(first.path("status"), json().path("status"), "the store is not read again");
    }
    assertTrue(time.runUntil(() -> !readAt(json()).equals(readAt(first)), SOON));

    store.stop();
    time.advance(SOON);
    JsonNode last = json();
    time.advance(SOON);
    JsonNode old = json();
    assertEquals(last.path("status"), old.path("status"));
    assertThat(old.path("age_ms").asLong())
        .as(old.toString())
        .isGreaterThanOrEqualTo(SOON.toMillis());
    assertEquals("the store (simulated) does not answer n1", old.path("problem").asString());

    store.start();
    assertTrue(time.runUntil(() -> json().path("problem").isNull(), SOON));
    assertThat(json().path("age_ms").asLong()).isLessThan(SOON.toMillis());
  }

  @Test
  void electionsOfOtherNodesAreShownToo() {
    Elections other = store.elections("n2");
    other.election("audit").campaign(Candidacy.plain(), Contender.withoutWork());
    lead();
    assertTrue(
        time.runUntil(
            () ->
                json().path("status").path("elections").findValuesAsString("election").size() == 3,
            SOON));
    assertEquals(
        List.of("ledger", "reports", "audit"),
        json().path("status").path("elections").findValuesAsString("election"));
  }

  @Test
  void theBrowserRunsOnlyTheScriptOfThePage() throws Exception {
    int port = FreePorts.one();
    HttpConfig config = new HttpConfig(InetAddress.getLoopbackAddress().getHostAddress(), port);
    Endpoint.Response page = StatusPage.load();
    EndpointServer server = EndpointServer.open(config, "n1", Map.of("", ask -> page));
    try (server) {
      Web.Reply reply = new Web(port).ask("GET", "/");
      assertEquals(200, reply.status());
      assertEquals("text/html; charset=utf-8", reply.header("content-type"));
      assertEquals("nosniff", reply.header("x-content-type-options"));
      String policy = reply.header("content-security-policy");
      assertThat(policy).startsWith("default-src 'none';");
      assertThat(policy).doesNotContain("unsafe");
      for (String element : List.of("style", "script")) {
        Matcher content =
            Pattern.compile("<" + element + ">(.*?)</" + element + ">", Pattern.DOTALL)
                .matcher(reply.body());
        assertTrue(content.find(), element);
        byte[] text = content.group(1).getBytes(StandardCharsets.UTF_8);
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(text);
        String allowed = element + "-src 'sha256-" + Base64.getEncoder().encodeToString(hash) + "'";
        assertThat(policy).contains(allowed);
        assertFalse(content.find(), "a second " + element);
      }
      String foreign = reply.body().replace("http://www.w3.org/2000/svg", "");
      assertThat(foreign)
          .doesNotMatch("(?s).*(https?:|innerHTML|insertAdjacentHTML|document\\.write).*");
    }
  }

  private void lead() {
    elections.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
    assertTrue(time.runUntil(() -> elections.election("ledger").leadership().isPresent(), SOON));
    var set =
        elections
            .operations()
            .set("ledger", Directive.drain("n2", new Actor("alice", REASON), 0))
            .toCompletableFuture();
    assertTrue(time.runUntil(set::isDone, SOON));
  }

  private JsonNode json() {
    return Json.parse(Json.toLine(Json.object(snapshot.document()))).orElseThrow();
  }

  private static String readAt(JsonNode answer) {
    return answer.path("status").path("read_at").asString();
  }
}
