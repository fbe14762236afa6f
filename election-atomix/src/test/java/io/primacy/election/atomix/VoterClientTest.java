package io.primacy.election.atomix;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.OpenSessionResponse;
import io.atomix.protocols.raft.protocol.RaftClientProtocol;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How often a client asks voters that refuse it, in virtual time. */
final class VoterClientTest {

  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final Duration SHORT_PAUSES = Duration.ofSeconds(8);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final VirtualTime time = VirtualTime.seeded(1);
  private final List<String> refusedBy = new ArrayList<>();
  private boolean refusing;

  @Test
  void aClientBacksOffOnlyAfterItsLeaseHasEnded() {
    RecordMap records = start("n9");
    time.advance(Duration.ofMillis(1)); // The first command of its session commits.
    refusing = true;
    records.read("x");

    assertThat(refusalsDuring(LEASE)).hasSizeGreaterThan(50);
    time.advance(SHORT_PAUSES);
    assertThat(refusalsDuring(MINUTE)).hasSizeBetween(14, 19);
  }

  @Test
  void aVoterWithoutALeaseAsksItselfOftenAndTheOthersRarely() {
    refusing = true;
    start("n1").read("x");
    time.advance(SHORT_PAUSES);

    List<String> asked = refusalsDuring(MINUTE);

    assertThat(asked).filteredOn("n1"::equals).hasSizeGreaterThan(2_000);
    assertThat(asked).filteredOn(id -> !id.equals("n1")).hasSizeBetween(14, 19).contains("n2", "w");
  }

  @Test
  void callsThatHaveTimedOutLeaveRoomForNewOnes() {
    refusing = true;
    RecordMap records = start("n9");
    List<CompletableFuture<?>> abandoned = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      abandoned.add(records.read("x"));
    }
    time.advance(Duration.ofMillis(1));
    abandoned.forEach(call -> call.cancel(false));
    time.advance(Duration.ofMillis(1));

    CompletableFuture<?> next = records.read("x");
    time.advance(Duration.ofMillis(1));

    assertThat(next).isNotDone();
  }

  private List<String> refusalsDuring(Duration duration) {
    refusedBy.clear();
    time.advance(duration);
    return List.copyOf(refusedBy);
  }

  private RecordMap start(String self) {
    EventLoop loop = time.newLoop(self);
    List<MemberId> ids = Stream.of("n1", "n2", "w").map(MemberId::from).toList();
    VoterClient client =
        new VoterClient(
            voters(), ids, MemberId.from(self), MINUTE, LEASE, time.time(), loop, Optional::empty);
    RecordMap records = new RecordMap(client, loop, LEASE.dividedBy(2));
    records.start();
    return records;
  }

  private RaftClientProtocol voters() {
    return (RaftClientProtocol)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {RaftClientProtocol.class},
            (proxy, method, arguments) ->
                arguments[0] instanceof MemberId voter ? answer(voter, method.getName()) : null);
  }

  private CompletableFuture<?> answer(MemberId voter, String request) {
    if (refusing) {
      refusedBy.add(voter.id());
      return CompletableFuture.failedFuture(new IOException("closed by a test"));
    }
    return switch (request) {
      case "openSession" ->
          completedFuture(
              OpenSessionResponse.builder()
                  .withStatus(RaftResponse.Status.OK)
                  .withSession(1)
                  .withTimeout(MINUTE.toMillis())
                  .build());
      case "command" ->
          completedFuture(
              CommandResponse.builder().withStatus(RaftResponse.Status.OK).withIndex(2).build());
      default -> new CompletableFuture<>();
    };
  }
}
