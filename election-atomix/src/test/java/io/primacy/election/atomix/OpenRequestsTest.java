package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.cluster.MemberId;
import io.atomix.core.map.AtomicMapType;
import io.atomix.protocols.raft.RaftServer.Role;
import io.atomix.protocols.raft.ReadConsistency;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.OpenSessionResponse;
import io.atomix.protocols.raft.protocol.QueryRequest;
import io.atomix.protocols.raft.protocol.QueryResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.protocols.raft.session.RaftSession;
import io.atomix.protocols.raft.storage.log.RaftLogReader;
import io.atomix.protocols.raft.storage.log.entry.CommandEntry;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The library expects clients to resend requests. Ours sends each once, so each needs an answer.
 */
@Tag("service")
final class OpenRequestsTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final VarHandle COUNT =
      LogReaders.field(RaftSession.class, "requestSequence", long.class);

  @AutoClose private TestVoters voters;
  private RaftContext leader;
  private long session;

  @Test
  void aLeaderAnswersWhatArrivesJustBeforeItStepsDown() throws IOException {
    start("n1", "n2", "w");

    List<CompletableFuture<? extends RaftResponse>> answers =
        onLeader(() -> {
          List<CompletableFuture<? extends RaftResponse>> sent =
              List.of(
                  leader.getProtocol().command(leader.localMemberId(), write(1)),
                  read(0),
                  read(leader.getLastApplied() + 100), // The client has heard from a successor.
                  keepAlive(),
                  openSession());
          leader.getThreadContext().execute(() -> leader.transition(Role.FOLLOWER));
          return sent;
        });

    assertThat(answers).allSatisfy(answer -> assertStatus(Status.ERROR, answer));
  }

  /* A new leader has the same count while it has not applied the first write. */
  @Test
  void aLeaderThatHasMiscountedAppendsEachHeldWriteOnce() throws IOException {
    start("n1");

    List<CompletableFuture<CommandResponse>> answers =
        onLeader(() -> {
          CompletableFuture<CommandResponse> first = leader.getRaftRole().onCommand(write(1));
          // As if its other thread had stored an old value.
          COUNT.set(leader.getSessions().getSession(session), 0L);
          return List.of(
              first,
              leader.getRaftRole().onCommand(write(2)),
              leader.getRaftRole().onCommand(write(3)));
        });

    answers.forEach(answer -> assertStatus(Status.OK, answer));
    assertThat(onLeader(this::writesInLog)).containsExactly(1L, 2L, 3L);
  }

  private void start(String... ids) throws IOException {
    voters = TestVoters.of(ids).with("failure-timeout", "10s");
    voters.startAll();
    leader = voters.raft(voters.awaitLeader());
    session = openSession().join().session();
  }

  private CompletableFuture<OpenSessionResponse> openSession() {
    long timeout = Duration.ofMinutes(5).toMillis();
    OpenSessionRequest request =
        OpenSessionRequest.builder()
            .withMemberId(MemberId.from("client"))
            .withServiceName("records")
            .withServiceType(AtomicMapType.instance())
            .withServiceConfig(MapOperations.config())
            .withReadConsistency(ReadConsistency.LINEARIZABLE)
            .withMinTimeout(timeout)
            .withMaxTimeout(timeout)
            .build();
    return leader.getProtocol().openSession(leader.localMemberId(), request);
  }

  private CompletableFuture<? extends RaftResponse> keepAlive() {
    KeepAliveRequest request = new KeepAliveRequest(new long[] {session}, new long[1], new long[1]);
    return leader.getProtocol().keepAlive(leader.localMemberId(), request);
  }

  private CompletableFuture<QueryResponse> read(long index) {
    QueryRequest request = new QueryRequest(session, 0, MapOperations.readOperation("key"), index);
    return leader.getProtocol().query(leader.localMemberId(), request);
  }

  private CommandRequest write(long number) {
    return new CommandRequest(
        session, number, MapOperations.writeOperation("key-" + number, 0, new byte[1]));
  }

  private List<Long> writesInLog() {
    List<Long> numbers = new ArrayList<>();
    try (RaftLogReader log = leader.getLog().openReader(1)) {
      while (log.hasNext()) {
        if (log.next().entry() instanceof CommandEntry write && write.session() == session) {
          numbers.add(write.sequenceNumber());
        }
      }
    }
    return numbers;
  }

  private <T> T onLeader(Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, leader.getThreadContext()).join();
  }

  private static void assertStatus(
      Status expected, CompletableFuture<? extends RaftResponse> answer) {
    assertThat(answer.thenApply(RaftResponse::status)).succeedsWithin(LIMIT).isEqualTo(expected);
  }
}
