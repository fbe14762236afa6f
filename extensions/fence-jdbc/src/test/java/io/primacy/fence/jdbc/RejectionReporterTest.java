package io.primacy.fence.jdbc;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.LogCapture;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link JdbcFence#enter(Leadership, Elections)}. */
@Timeout(300)
@Tag("service")
class RejectionReporterTest {

  private static final long HIGHEST = 1_000_000;

  private static final Contender IDLE =
      new Contender() {
        @Override
        public void granted(Leadership leadership) {}

        @Override
        public void revoked(Leadership leadership, EndReason reason) {}
      };

  @AutoClose private static final PostgresServer SERVER = PostgresServer.start();

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Elections node = store.elections("n1");
  private Ledger ledger;
  private Leadership first;

  @BeforeEach
  void lead() throws Exception {
    ledger = Ledger.on(SERVER);
    node.election("ledger").campaign(Candidacy.plain(), IDLE);
    first = awaitLeadership();
  }

  @Test
  void aStaleTokenEndsTheLeadershipBeforeTheCallThrows() throws Exception {
    anotherNodeEnters();

    try (LogCapture log = LogCapture.of(Level.WARNING, FencedContender.class)) {
      assertThrows(StaleTokenException.class, () -> ledger.fence().enter(first, node));

      assertThat(first.isHeld()).isFalse();
      assertThat(log.messages()).singleElement().asString().contains("rejected a stale token");
    }
    assertThat(ledger.fence().enter(awaitLeadership(), node).token().value())
        .isGreaterThan(HIGHEST);
  }

  @Test
  void theElectionIsLookedUpOnlyToCountARefusedWrite() throws Exception {
    List<String> calls = new ArrayList<>();
    Elections watched =
        (Elections)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Elections.class},
                (proxy, method, arguments) -> {
                  calls.add(method.getName());
                  return method.invoke(node, arguments);
                });
    FenceEntry entry = ledger.fence().enter(first, watched);
    entry.transact(connection -> "");
    assertThat(calls).containsOnly("node");
    assertThat(entry.knowsLeadership()).isTrue();

    anotherNodeEnters();

    assertThrows(StaleTokenException.class, () -> entry.transact(connection -> ""));
    assertThat(node.election("ledger").refusedWrites()).isOne();
  }

  /* The code may have started some of its work before it threw. */
  @Test
  void aFencedContenderRevokesAfterAFailedStart() throws Exception {
    List<String> calls = new ArrayList<>();
    FencedContender.Code code =
        Forwarding.proxy(
            FencedContender.Code.class,
            (proxy, method, arguments) -> {
              calls.add(method.getName());
              throw new IllegalStateException("of the application");
            });
    Contender contender = new FencedContender(node.election("ledger"), ledger.fence(), "n1", code);

    assertThrows(IllegalStateException.class, () -> contender.granted(first));
    assertThrows(IllegalStateException.class, () -> contender.revoked(first, EndReason.CLOSED));
    assertThat(calls).containsExactly("granted", "revoked");
  }

  @Test
  void aClosedNodeStillLearnsThatItsTokenIsStale() throws Exception {
    FenceEntry entry = ledger.fence().enter(first, node);
    node.close();
    anotherNodeEnters();

    assertThrows(StaleTokenException.class, () -> entry.transact(connection -> ""));
    assertThrows(StaleTokenException.class, () -> ledger.fence().enter(first, node));
  }

  @Test
  void theWaitForAStalledNodeEnds() throws Exception {
    anotherNodeEnters();
    VirtualTime time = VirtualTime.seeded(1);
    try (SimulatedStore stalling = SimulatedStore.in(time)) {
      Elections stalled = stalling.elections("n1");
      stalled.election("ledger").campaign(Candidacy.plain(), IDLE);
      time.advance(Duration.ofMinutes(1));
      Leadership leadership = stalled.election("ledger").leadership().orElseThrow();

      StaleTokenException stale =
          assertThrows(StaleTokenException.class, () -> ledger.fence().enter(leadership, stalled));

      assertThat(stale.getSuppressed()).hasExactlyElementsOfTypes(TimeoutException.class);
    }
  }

  private void anotherNodeEnters() throws Exception {
    ledger.fence().enter(Ledger.token(HIGHEST), "n2");
  }

  private Leadership awaitLeadership() {
    return await("n1 leads")
        .until(node.election("ledger")::leadership, Optional::isPresent)
        .orElseThrow();
  }
}
