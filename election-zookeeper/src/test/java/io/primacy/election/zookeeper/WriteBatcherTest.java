package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.WritePurpose;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.zookeeper.AsyncCallback.MultiCallback;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.OpResult.CheckResult;
import org.apache.zookeeper.OpResult.ErrorResult;
import org.apache.zookeeper.OpResult.SetDataResult;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class WriteBatcherTest {

  /** A transaction that was sent: the names of its writes, and the callback for the answer. */
  private record Sent(List<String> names, MultiCallback answered) {}

  private final ArrayDeque<Sent> sent = new ArrayDeque<>();
  private final List<String> outcomes = new ArrayList<>();
  private boolean failing; // To send.
  private final WriteBatcher commits =
      new WriteBatcher((operations, answered) -> {
        if (failing) {
          throw new OutOfMemoryError("thrown by a test");
        }
        sent.add(new Sent(names(operations), answered));
      });

  @Test
  void aSingleWriteIsSentAtOnce() {
    add("a");
    add("b");
    assertEquals(List.of(List.of("a"), List.of("b")), sentNames());
    done();
    done();
    assertEquals(List.of("a done", "b done"), outcomes);
  }

  @Test
  void writesThatWaitShareATransactionAndEachGetsItsOwnAnswer() {
    add("a", "b", "c", "d", "e");
    assertEquals(List.of(List.of("a"), List.of("b")), sentNames());
    done();
    assertEquals(List.of(List.of("b"), List.of("c", "d", "e")), sentNames());
    done();
    done();
    assertEquals(List.of("a done", "b done", "c done", "d done", "e done"), outcomes);
    assertThat(sent).isEmpty();
  }

  @Test
  void aRenewalOvertakesWritesThatWait() {
    add("a", "b", "c");

    commits.add(
        new WriteBatcher.Write(
            new CompletableFuture<>(),
            List.of(Op.check("/renewal", -1)),
            1,
            WritePurpose.RENEW_SESSION,
            results -> {},
            code -> {}));

    assertEquals(List.of(List.of("a"), List.of("b"), List.of("renewal")), sentNames());
  }

  @Test
  void errorsInSendingAndInCallbacksDoNotBlockLaterWrites() {
    failing = true;
    for (int i = 0; i < WriteBatcher.MAX_IN_FLIGHT; i++) {
      assertThrows(OutOfMemoryError.class, () -> add("lost"));
    }
    failing = false;
    CompletableFuture<Void> call = new CompletableFuture<>();
    for (int i = 0; i < WriteBatcher.MAX_IN_FLIGHT; i++) {
      commits.add(
          new WriteBatcher.Write(
              call,
              List.of(Op.check("/untold", -1)),
              1,
              WritePurpose.OTHER,
              results -> {
                throw new OutOfMemoryError("thrown by a test");
              },
              code -> {}));
      assertThrows(OutOfMemoryError.class, () -> answer(Code.OK, List.of(new CheckResult())));
    }

    add("a");

    assertEquals(List.of(List.of("a")), sentNames());
  }

  @Test
  void aRefusedWriteDoesNotAffectOthersInItsTransaction() {
    add("a", "b", "c", "d", "e");
    done();
    done();
    refused(Code.BADVERSION);
    assertEquals(List.of("a done", "b done"), outcomes, "no write gets the refusal of another");
    assertEquals(List.of(List.of("c"), List.of("d"), List.of("e")), sentNames());

    add("f");
    assertEquals(3, sent.size(), "writes that are sent alone count as in flight");
    done();
    refused(Code.BADVERSION);
    done();
    done();
    assertEquals(
        List.of("a done", "b done", "c done", "d BADVERSION", "e done", "f done"), outcomes);
  }

  @Test
  void aTransactionWithoutAnAnswerIsNotSentAgain() {
    add("a", "b", "c", "d");
    done();
    done();
    answer(Code.CONNECTIONLOSS, null);
    assertEquals(List.of("a done", "b done", "c CONNECTIONLOSS", "d CONNECTIONLOSS"), outcomes);
    assertThat(sent).isEmpty();

    add("e");
    assertEquals(List.of(List.of("e")), sentNames());
  }

  @Test
  void aWriteWhoseCallHasEndedIsNotSent() {
    add("a", "b", "c");
    CompletableFuture<Void> over = addCall("d");
    add("e");
    over.complete(null);
    done();
    assertEquals(List.of(List.of("b"), List.of("c", "e")), sentNames());
  }

  @Test
  void aWriteWhoseCallHasEndedIsNotSentAgain() {
    add("a", "b");
    CompletableFuture<Void> first = addCall("c");
    CompletableFuture<Void> second = addCall("d");
    add("e");
    done();
    done();
    first.complete(null);
    refused(Code.BADVERSION);
    assertEquals(List.of(List.of("d"), List.of("e")), sentNames());

    add("f", "g");
    second.complete(null);
    refused(Code.BADVERSION);
    assertEquals(List.of(List.of("e"), List.of("f", "g")), sentNames());
  }

  @Test
  void aTransactionHasAtMostMaxWrites() {
    add("a", "b");
    IntStream.range(0, WriteBatcher.MAX_BATCH_WRITES + 1).forEach(i -> add("x" + i));
    done();
    assertEquals(WriteBatcher.MAX_BATCH_WRITES, sent.peekLast().names.size());
    done();
    assertEquals(1, sent.peekLast().names.size());
  }

  @Test
  void aTransactionHasAtMostMaxBytes() {
    add("a", "b");
    add("big", WriteBatcher.MAX_BATCH_BYTES + 1);
    add("c", WriteBatcher.MAX_BATCH_BYTES);
    add("d", 1);
    done();
    assertEquals(List.of("big"), sent.peekLast().names);
    done();
    assertEquals(List.of("c"), sent.peekLast().names);
  }

  private void add(String... names) {
    for (String name : names) {
      add(name, 1);
    }
  }

  private void add(String name, int bytes) {
    add(name, bytes, new CompletableFuture<>());
  }

  /** Returns the call of the write, which the test can end. */
  private CompletableFuture<Void> addCall(String name) {
    CompletableFuture<Void> call = new CompletableFuture<>();
    add(name, 1, call);
    return call;
  }

  private void add(String name, int bytes, CompletableFuture<Void> call) {
    commits.add(
        new WriteBatcher.Write(
            call,
            List.of(Op.check("/" + name, -1), Op.setData("/" + name, new byte[0], -1)),
            bytes,
            WritePurpose.OTHER,
            results -> outcomes.add(name + " " + outcome(name, results)),
            code -> outcomes.add(name + " " + code)));
  }

  /* The data length of the answer contains the name's hash, which detects a wrong answer. */
  private static String outcome(String name, List<OpResult> results) {
    boolean own =
        results.size() == 2
            && results.get(0) instanceof CheckResult
            && results.get(1) instanceof SetDataResult set
            && set.getStat().getDataLength() == name.hashCode();
    return own ? "done" : "got another's answer";
  }

  private static List<String> names(List<Op> operations) {
    return operations.stream().map(op -> op.getPath().substring(1)).distinct().toList();
  }

  private List<List<String>> sentNames() {
    return sent.stream().map(Sent::names).toList();
  }

  private void done() {
    List<OpResult> results = new ArrayList<>();
    for (String name : sent.element().names) {
      Stat stat = new Stat();
      stat.setDataLength(name.hashCode());
      results.add(new CheckResult());
      results.add(new SetDataResult(stat));
    }
    answer(Code.OK, results);
  }

  private void refused(Code code) {
    answer(code, sent.element().names.stream().<OpResult>map(n -> new ErrorResult(-103)).toList());
  }

  private void answer(Code code, @Nullable List<OpResult> results) {
    sent.remove().answered.processResult(code.intValue(), null, null, results);
  }
}
