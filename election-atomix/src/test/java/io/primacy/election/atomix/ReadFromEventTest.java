package io.primacy.election.atomix;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.cluster.MemberId;
import io.atomix.core.map.AtomicMapEvent;
import io.atomix.core.map.impl.MapEntryUpdateResult;
import io.atomix.primitive.event.EventType;
import io.atomix.primitive.event.PrimitiveEvent;
import io.atomix.protocols.raft.ReadConsistency;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.OpenSessionResponse;
import io.atomix.protocols.raft.protocol.PublishRequest;
import io.atomix.protocols.raft.protocol.QueryRequest;
import io.atomix.protocols.raft.protocol.QueryResponse;
import io.atomix.protocols.raft.protocol.RaftClientProtocol;
import io.atomix.protocols.raft.protocol.RaftResponse.Status;
import io.atomix.utils.time.Versioned;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An event or an answer is used only if this client cannot know of anything newer. */
final class ReadFromEventTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final VirtualTime time = VirtualTime.seeded(1);
  private final EventLoop loop = time.newLoop("client");
  private final Deque<CompletableFuture<QueryResponse>> queries = new ArrayDeque<>();
  private final Deque<CompletableFuture<CommandResponse>> commands = new ArrayDeque<>();
  private final List<Object> requests = new ArrayList<>();
  private long session = 1;
  private Consumer<PublishRequest> events;
  private RecordMap records;
  private Registration watch;

  @BeforeEach
  void receiveVersion10() {
    VoterClient client =
        new VoterClient(
            voters(),
            List.of(MemberId.from("w")),
            MemberId.from("me"),
            MINUTE,
            MINUTE,
            time.time(),
            loop,
            Optional::empty);
    records = new RecordMap(client, loop, MINUTE);
    records.start();
    watch = records.watch("x", version -> {});
    commit(2); // The command that asks for events.
    change("x", 1, 10);
  }

  @Test
  void anEventAnswersOneRead() {
    assertReadsWithoutQuery(10);
    assertReadAsksAVoter();
  }

  @Test
  void aReadThatNoHintHasCausedAsksAVoter() {
    var read = records.read("x");
    runLoop();

    assertThat(read).isNotDone();
    assertThat(queries).hasSize(1);
  }

  @Test
  void theLatestEventAnswersTheRead() {
    change("x", 10, 11);
    assertReadsWithoutQuery(11);
  }

  /* A leader that shuts down closes its session right after it has named its successor. */
  @Test
  void anEventOutlastsThoseOfOtherRecords() {
    change("y", 10, 11);
    assertReadsWithoutQuery(10);
  }

  @Test
  void anEventExpires() {
    time.advance(Duration.ofMillis(100));
    assertReadAsksAVoter();
  }

  @Test
  void anEventIsNotUsedAfterALaterWrite() {
    records.write("x", 10, value(11));
    commit(11);
    assertReadAsksAVoter();
  }

  @Test
  void anEventIsNotUsedIfAWriteHasReturnedItsVersion() {
    records.write("x", 10, value(11));
    change("x", 10, 11);
    commit(11);
    assertReadAsksAVoter();
  }

  @Test
  void anEventIsNotUsedAfterALaterResponseAboutAnotherRecord() {
    records.read("y");
    answerQuery(12);
    assertReadAsksAVoter();
  }

  @Test
  void anEventIsNotUsedAfterADeletion() {
    publish(10, 11, new AtomicMapEvent<>(AtomicMapEvent.Type.REMOVE, "x", null, entry(10)));
    assertReadAsksAVoter();
  }

  @Test
  void anEventIsNotUsedAfterALostEvent() {
    change("y", 11, 12);
    assertReadAsksAVoter();
  }

  @Test
  void anOldEventThatALaggingVoterRepeatsIsNotUsed() {
    change("x", 10, 11);
    change("x", 1, 10);
    assertReadAsksAVoter();
  }

  @Test
  void anEventIsNotUsedAfterAnUnwatchedChange() {
    watch.close();
    change("x", 10, 11);
    records.watch("x", version -> {});
    assertReadAsksAVoter();
  }

  @Test
  void anEventIsNotUsedInANewSessionThatDoesNotListenYet() {
    replaceSession(20);
    assertReadAsksAVoter();
  }

  @Test
  void anEventIsNotUsedInANewSessionThatListens() {
    replaceSession(20);
    commit(21);
    change("y", 20, 22);
    assertReadAsksAVoter();
  }

  @Test
  void aQueryThatAnEventHasOvertakenIsRepeated() {
    assertReadsWithoutQuery(10);
    var slow = records.read("x");
    change("x", 10, 11);
    assertReadsWithoutQuery(11);

    answerQuery(10);

    assertThat(slow).isNotDone();
    assertThat(queries).hasSize(1);
  }

  @Test
  void aQueryDemandsTheHighestIndexOfAnyEventOrAnswer() {
    records.read("x");
    answerQuery(11);
    records.write("y", 0, value(12));
    commit(12);
    records.read("x");
    answerQuery(13);
    records.read("x");
    runLoop();

    assertThat(sent(QueryRequest.class))
        .extracting(QueryRequest::index)
        .containsExactly(10L, 12L, 13L);
    assertThat(sent(OpenSessionRequest.class))
        .extracting(OpenSessionRequest::readConsistency)
        .containsExactly(ReadConsistency.LINEARIZABLE);
  }

  @Test
  void aConflictThatAnEventHasOvertakenIsUnknown() {
    var write = records.write("x", 0, value(0));
    assertReadsWithoutQuery(10);

    answerCommand(MapEntryUpdateResult.Status.PRECONDITION_FAILED, 9);

    assertThat(write).isCompletedWithValueMatching(WriteOutcome.Unknown.class::isInstance);
  }

  /* If the voters have applied it, a second attempt would report a false conflict. */
  @Test
  void aWriteWithoutAnAnswerIsNotSentAgain() {
    replaceSession(20);

    assertThat(commands).as("only the one that asks for events").hasSize(1);
  }

  @Test
  void aWriteWhoseCallHasEndedIsNotSent() {
    records.write("x", 10, value(11)).cancel(false);
    runLoop();

    assertThat(commands).isEmpty();
  }

  private void assertReadsWithoutQuery(long version) {
    int before = queries.size();
    var read = records.readAfterHint("x");
    runLoop();
    assertThat(read).isCompletedWithValue(Optional.of(new StoredRecord(version, value(version))));
    assertThat(queries).hasSize(before);
  }

  private void assertReadAsksAVoter() {
    var read = records.readAfterHint("x");
    runLoop();
    assertThat(read).isNotDone();
    answerQuery(99);
    assertThat(read).isCompletedWithValue(Optional.of(new StoredRecord(99, value(99))));
  }

  private void replaceSession(long next) {
    session = next;
    records.write("y", 0, value(0));
    runLoop();
    commands.remove().completeExceptionally(new IOException("thrown by a test"));
    runLoop();
  }

  private void change(String path, long previousEvent, long index) {
    publish(
        previousEvent,
        index,
        new AtomicMapEvent<>(AtomicMapEvent.Type.INSERT, path, entry(index), null));
  }

  private void publish(long previousEvent, long index, AtomicMapEvent<String, byte[]> change) {
    byte[] encoded = KnownTypes.MAP.encode(new Object[] {change});
    PublishRequest request =
        new PublishRequest(
            session,
            index,
            previousEvent,
            List.of(new PrimitiveEvent(EventType.from("change"), encoded)));
    loop.execute(() -> events.accept(request));
    runLoop();
  }

  private <T> List<T> sent(Class<T> type) {
    return requests.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private void commit(long index) {
    answerCommand(MapEntryUpdateResult.Status.OK, index);
  }

  private void answerCommand(MapEntryUpdateResult.Status status, long index) {
    runLoop();
    byte[] result = KnownTypes.MAP.encode(new MapEntryUpdateResult<>(status, index, "x", null));
    commands
        .remove()
        .complete(
            CommandResponse.builder()
                .withStatus(Status.OK)
                .withIndex(index)
                .withResult(result)
                .build());
    runLoop();
  }

  private void answerQuery(long index) {
    runLoop();
    byte[] result = KnownTypes.MAP.encode(entry(index));
    queries
        .remove()
        .complete(
            QueryResponse.builder()
                .withStatus(Status.OK)
                .withIndex(index)
                .withResult(result)
                .build());
    runLoop();
  }

  private void runLoop() {
    time.advance(Duration.ofMillis(5));
  }

  private static Versioned<byte[]> entry(long version) {
    return new Versioned<>(value(version), version);
  }

  private static byte[] value(long version) {
    return TestVoters.bytes("version " + version);
  }

  @SuppressWarnings("unchecked") // A proxy's arguments have no types.
  private RaftClientProtocol voters() {
    return (RaftClientProtocol)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {RaftClientProtocol.class},
            (proxy, method, arguments) -> {
              requests.addAll(List.of(arguments));
              return switch (method.getName()) {
                case "openSession" ->
                    completedFuture(
                        new OpenSessionResponse(Status.OK, null, session, MINUTE.toMillis()));
                case "query" -> held(queries);
                case "command" -> held(commands);
                case "registerPublishListener" -> {
                  events = (Consumer<PublishRequest>) arguments[1];
                  yield null;
                }
                default -> new CompletableFuture<>();
              };
            });
  }

  private static <T> CompletableFuture<T> held(Deque<CompletableFuture<T>> requests) {
    requests.add(new CompletableFuture<>());
    return requests.getLast();
  }
}
