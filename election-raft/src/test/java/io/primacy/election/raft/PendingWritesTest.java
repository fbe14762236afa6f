package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.raft.Command.RequestId;
import io.primacy.election.raft.Command.WriteResult;
import io.primacy.election.raft.PendingWrites.Barriers;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Resending of writes. A list stands in for the leader. */
final class PendingWritesTest {

  private static final RequestId FIRST = new RequestId(7, 1);

  private final List<RequestId> received = new ArrayList<>();
  private boolean reachable = true;
  private final Barriers barriers = new Barriers(1, this::receive, new AtOnce());
  private final PendingWrites writes = new PendingWrites(this::receive, new AtOnce(), barriers);

  @Test
  void aWriteThatGotLostIsSentAgain() {
    CompletableFuture<WriteResult> answer = write();
    barriers.send();

    writes.resendLost(1);

    assertEquals(List.of(FIRST, barrier(1), FIRST), received);
    assertFalse(answer.isDone());
  }

  @Test
  void aWriteThatMayStillArriveIsNotSentAgain() {
    barriers.send();
    write();

    writes.resendLost(1);

    assertEquals(List.of(barrier(1), FIRST), received);
  }

  @Test
  void aWriteThatWasSentAgainIsNotLostBeforeTheNextBarrierSaysSo() {
    write();
    barriers.send();
    writes.resendLost(1);
    received.clear();

    writes.resendLost(1);
    assertEquals(List.of(), received);

    barriers.send();
    writes.resendLost(2);
    assertEquals(List.of(barrier(2), FIRST), received);
  }

  @Test
  void aCancelledWriteIsNotSentAgain() {
    CompletableFuture<WriteResult> answer = write();
    barriers.send();
    answer.cancel(false);

    writes.resendLost(1);

    assertEquals(List.of(FIRST, barrier(1)), received);
  }

  @Test
  void aCompletedWriteIsNotSentAgain() {
    CompletableFuture<WriteResult> answer = write();
    barriers.send();
    WriteResult applied = new WriteResult(FIRST, "x", 1, Optional.empty(), 1);

    writes.onApplied(applied);
    writes.resendLost(1);

    assertEquals(applied, answer.join());
    assertEquals(List.of(FIRST, barrier(1)), received);
  }

  @Test
  void aWriteThatFoundNoLeaderIsSentOnceThereIsOne() {
    reachable = false;
    write();
    writes.resendLost(1);
    writes.sendWaiting();
    assertEquals(List.of(), received);

    reachable = true;
    writes.sendWaiting();
    writes.sendWaiting();

    assertEquals(List.of(FIRST), received);
  }

  @Test
  void aWriteThatASnapshotMayHideIsUnknownAndNotSentAgain() {
    CompletableFuture<WriteResult> answer = write();
    barriers.send();

    writes.onSnapshotInstalled(new ReplicatedRecords(Formats.NEWEST));
    writes.resendLost(1);

    CompletionException unknown =
        assertThrows(CompletionException.class, () -> answer.getNow(null));
    assertEquals(BackendException.class, unknown.getCause().getClass());
    assertEquals(List.of(FIRST, barrier(1)), received);
  }

  @Test
  void allWritesThatASnapshotMayHideFailWithOneException() {
    CompletableFuture<WriteResult> first = write();
    CompletableFuture<WriteResult> second =
        writes.write(Command.write(new RequestId(8, 1), "y", 0, new byte[] {1}), true);

    writes.onSnapshotInstalled(new ReplicatedRecords(Formats.NEWEST));

    assertThat(first).isDone();
    assertThat(assertThrows(CompletionException.class, first::join).getCause())
        .isSameAs(assertThrows(CompletionException.class, second::join).getCause());
  }

  @Test
  void aWriteThatWasNotSentIsNotHiddenByASnapshot() {
    reachable = false;
    CompletableFuture<WriteResult> answer = write();

    writes.onSnapshotInstalled(new ReplicatedRecords(Formats.NEWEST));

    assertFalse(answer.isDone());
  }

  @Test
  void clientWritesInFlightAreLimitedBySize() {
    List<CompletableFuture<WriteResult>> answers = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      RequestId id = new RequestId(8, i);
      answers.add(writes.write(Command.write(id, "x" + i, 0, new byte[60_000]), true));
    }
    assertEquals(5, received.size());

    write();
    assertEquals(FIRST, received.get(5), "a write of this process does not wait for them");

    answers.get(9).cancel(false);
    for (int i = 0; i < 9; i++) {
      writes.onApplied(new WriteResult(new RequestId(8, i), "x" + i, 1, Optional.empty(), 1));
    }
    assertEquals(10, received.size());
    assertThat(answers).allMatch(CompletableFuture::isDone);
  }

  private CompletableFuture<WriteResult> write() {
    return writes.write(Command.write(FIRST, "x", 0, new byte[] {1}), false);
  }

  /* Barriers have negative numbers, so that their ids differ from those of writes. */
  private static RequestId barrier(int number) {
    return new RequestId(1, -number);
  }

  private boolean receive(Command command) {
    if (reachable) {
      received.add(command.id());
    }
    return reachable;
  }

  /** Does everything at once. */
  private static final class AtOnce implements EventLoop {

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Registration schedule(Duration delay, Runnable task) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
