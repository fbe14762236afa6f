package io.primacy.lab.faults;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.console.Json;
import io.primacy.lab.cluster.ClusterProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * Polls a node's {@code /cluster} as the status page does, while a real store fails and returns.
 * {@code SnapshotCacheTest} checks how long each step may take, in simulated time.
 */
record StatusPageOutage(int port) {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** If the outage counted as reading, the next read would come after about 6 s or more. */
  private static final long OUTAGE_MILLIS = 2_500;

  private static final long MAX_REFRESH_MILLIS = 4_000;

  enum Outage {
    FREEZE,
    KILL
  }

  /** Takes away a process that the store needs, and brings it back. */
  void check(ClusterProcess server, Outage outage) throws InterruptedException {
    poll("the page has data", page -> page.has("status") && page.path("problem").isNull());
    switch (outage) {
      case FREEZE -> server.freeze();
      case KILL -> server.kill(LIMIT);
    }
    JsonNode during =
        poll(
            "the page names the store",
            page ->
                !page.path("problem").isNull() && page.path("age_ms").asLong() >= OUTAGE_MILLIS);
    assertThat(during.path("problem").asString()).matches("the store .* does not answer n.");
    switch (outage) {
      case FREEZE -> server.resume();
      case KILL -> server.start();
    }
    JsonNode after = poll("the store is read again", page -> page.path("problem").isNull());
    assertThat(after.path("refresh_ms").asLong()).isBetween(1_000L, MAX_REFRESH_MILLIS);
    assertThat(after.at("/status/read_at")).isNotEqualTo(during.at("/status/read_at"));
  }

  private JsonNode poll(String what, Predicate<JsonNode> wanted) {
    return await(what).atMost(LIMIT).pollInterval(Duration.ofMillis(100)).until(this::get, wanted);
  }

  private JsonNode get() throws IOException {
    try (InputStream body =
        URI.create("http://127.0.0.1:" + port + "/cluster").toURL().openStream()) {
      return Json.parse(new String(body.readAllBytes(), StandardCharsets.UTF_8)).orElseThrow();
    }
  }
}
