package io.primacy.election.core.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Timing;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.safety.Safety;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.tck.sim.ManualLoop;
import io.primacy.election.tck.sim.ManualStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RecordClientTest {

  private static final String UNREADABLE = "unreadable";
  private static final RecordKey KEY = new RecordKey("elections", "ledger");

  private final ManualLoop loop = new ManualLoop();
  private final ManualStore store = new ManualStore();
  private final List<Optional<String>> seen = new ArrayList<>();
  private int decoded;
  private final RecordClient<String> record =
      new RecordClient<>(
          KEY,
          new RecordFormat<>(content -> content.getBytes(UTF_8), this::decode, content -> false),
          context(),
          false,
          new Seeing());

  private CoreContext context() {
    Timing timing = Timing.ofLease(Duration.ofSeconds(8));
    StoreClient client = new StoreClient(store, loop, loop, loop, timing.callTimeout());
    return new CoreContext(
        client,
        loop,
        loop,
        timing,
        Safety.CHECKS,
        Runnable::run,
        new ManualLoop(),
        new LogWriter());
  }

  private Optional<String> last() {
    return seen.getLast();
  }

  private void followAndWrite(String content) {
    record.follow();
    loop.run();
    record.write(0, content);
    loop.run();
  }

  @Test
  void aLateAnswerFromBeforeTheCreationIsNoDeletion() {
    CompletableFuture<Optional<StoredRecord>> late = new CompletableFuture<>();
    store.onRead = () -> late;
    followAndWrite("mine");
    store.onRead = null;

    late.complete(Optional.empty());
    loop.run();

    assertThat(seen).containsOnly(Optional.of("mine"));
  }

  @Test
  void aDeletionIsSeenDespiteALateAnswer() {
    CompletableFuture<Optional<StoredRecord>> late = new CompletableFuture<>();
    store.onRead = () -> late;
    followAndWrite("mine");
    store.onRead = null;
    store.deleteWithoutHint(KEY);

    late.complete(Optional.empty());
    loop.run();

    assertEquals(Optional.empty(), last());
  }

  @Test
  void aWriteCausesNoRead() {
    followAndWrite("mine");
    assertEquals(1, store.reads.get(KEY), "the first; the hint named what the write had told");
    store.hint(KEY, store.lastVersion() - 1);
    loop.run();
    assertEquals(2, store.reads.get(KEY), "the hint named another version than is known");
  }

  @Test
  void onlyAReadThatNobodyWaitsForMayBeAnsweredByItsHint() {
    followAndWrite("mine");
    record.readAgain(() -> {});
    record.readAgain(() -> {}); // Queued like a hint, behind the first.
    store.put(KEY, "theirs");
    loop.run();
    assertEquals(0, store.hintedReads);

    store.put(KEY, "later");
    loop.run();
    assertEquals(1, store.hintedReads);
  }

  /* As when a watch has been set, which names no version. */
  @Test
  void aWriteAnswersTheHintsBeforeIt() {
    record.follow();
    loop.run();
    store.hint(KEY, Hint.UNKNOWN);
    record.write(0, "mine");
    loop.run();
    assertEquals(1, store.reads.get(KEY));
  }

  @Test
  void aWriteWithoutEffectDoesNotAnswerHints() {
    record.follow();
    loop.run();
    store.hint(KEY, Hint.UNKNOWN);
    store.writeFailure = new BackendException("thrown by a test");
    record.write(0, "mine");
    loop.run();
    assertEquals(2, store.reads.get(KEY));
  }

  @Test
  void aRequestedReadIsAnsweredAlsoIfAWriteFollows() {
    record.follow();
    loop.run();
    int[] answers = {0};
    record.readAgain(() -> answers[0]++);
    record.readAgain(() -> answers[0]++);
    record.write(0, "mine");
    loop.run();
    assertEquals(2, answers[0]);
  }

  @Test
  void aRecordThatIsReadAfterItsWriteIsStoredOnce() {
    record.follow();
    loop.run();
    String written = new String("mine");
    record.write(0, written);
    store.hint(KEY, Hint.UNKNOWN);
    loop.run();
    assertEquals(2, store.reads.get(KEY), "a hint that names nothing was followed");
    assertSame(written, last().orElseThrow());
    assertEquals(0, decoded);
  }

  @Test
  void aChangedFileIsReadAgain() {
    record.follow();
    record.write(0, "mine");
    loop.run();
    store.put(KEY, "another's");
    loop.run();
    assertEquals(Optional.of("another's"), last());
    store.delete(KEY);
    loop.run();
    assertEquals(Optional.empty(), last());
    store.put(KEY, "anew");
    loop.run();
    assertEquals(Optional.of("anew"), last());
    assertEquals(2, decoded);
  }

  @Test
  void anUnreadableVersionIsReadAgain() {
    followAndWrite("mine");
    store.put(KEY, UNREADABLE);
    loop.run();
    int before = store.reads.get(KEY);
    store.hint(KEY, store.lastVersion());
    loop.run();
    assertEquals(before + 1, store.reads.get(KEY));
  }

  @Test
  void aRecordThatIsDeletedIsNoLongerUnreadable() {
    followAndWrite("mine");
    store.put(KEY, UNREADABLE);
    loop.run();
    assertFalse(record.isReadable());
    store.delete(KEY);
    loop.run();
    assertTrue(record.isReadable());
  }

  @Test
  void anUnreadableRecordIsReadAgainWithoutAHint() {
    followAndWrite("mine");
    store.put(KEY, UNREADABLE);
    loop.run();
    store.deleteWithoutHint(KEY);
    loop.pass(Duration.ofSeconds(2));
    assertTrue(record.isReadable());
    int before = store.reads.get(KEY);
    loop.pass(Duration.ofMinutes(1));
    assertEquals(before, store.reads.get(KEY));
  }

  @Test
  void aLateAnswerDoesNotBringBackADeletedRecord() {
    renewWithoutAnswer();
    store.delete(KEY);
    loop.run();
    confirmRenewal();
    assertEquals(Optional.empty(), last());
  }

  /* A node that has taken another name would mistake it for the session of that name. */
  @Test
  void aLateAnswerIsIgnoredAfterClosing() {
    renewWithoutAnswer();
    record.close();
    confirmRenewal();
    assertEquals(Optional.of("mine"), last());
  }

  private void renewWithoutAnswer() {
    followAndWrite("mine");
    store.ignoresWrites = true;
    record.renew(new Attempt(1, 1), store.lastVersion(), "renewed");
    loop.pass(1);
  }

  private void confirmRenewal() {
    store.unansweredWrites.get(0).complete(new WriteOutcome.Committed(store.lastVersion() + 1));
    loop.run();
  }

  private String decode(byte[] bytes) throws UnreadableRecordException {
    String text = new String(bytes, UTF_8);
    if (text.equals(UNREADABLE)) {
      throw new UnreadableRecordException("a test says so");
    }
    decoded++;
    return text;
  }

  private final class Seeing implements RecordClient.Listener<String> {
    @Override
    public void recordSeen(long version, Optional<String> content) {
      seen.add(content);
    }

    @Override
    public void outcomeUnknown(long expectedVersion) {}

    @Override
    public void unreadable() {}

    @Override
    public void decide() {}
  }
}
