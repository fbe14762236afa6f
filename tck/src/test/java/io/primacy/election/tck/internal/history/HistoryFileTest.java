package io.primacy.election.tck.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import io.primacy.election.tck.internal.history.Event.Kind;
import io.primacy.testing.OwnThread;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writing, merging and reading of history files. */
class HistoryFileTest {

  @TempDir Path folder;

  @Test
  void aWrittenPlanIsReadUnchanged() throws IOException {
    Path file = folder.resolve("h.jsonl");
    List<Event> events =
        List.of(
            new Event(-5, 7, "a#1", "ledger", Kind.HELD, 3, 12, ""),
            Event.at(8, "a#1", "ledger", Kind.REVOKED, 3, "a \"quoted\" \\ \n line, gr\u00fcn"),
            Event.at(9, "", "", Kind.FAULT_BEGAN, 0, "stop"));
    try (HistoryFile writer = HistoryFile.open(file)) {
      events.forEach(writer::add);
    }

    assertEquals(events, HistoryFile.read(List.of(file)));
    assertEquals(
        "{\"begin\":9,\"kind\":\"FAULT_BEGAN\",\"detail\":\"stop\"}",
        Files.readAllLines(file).get(2));
  }

  @Test
  void anInterruptedThreadDoesNotEndTheHistory() throws IOException {
    Path file = folder.resolve("h.jsonl");
    try (HistoryFile writer = HistoryFile.open(file)) {
      Thread.currentThread().interrupt();
      writer.add("a#1", "ledger", Kind.CAMPAIGNED, 0, "");
      assertTrue(Thread.interrupted());
      writer.add("a#1", "ledger", Kind.GRANTED, 1, "");
    }
    assertEquals(2, HistoryFile.read(List.of(file)).size());
  }

  @Test
  void aHistoryThatDoesNotFitIntoTheMemoryIsNotRead() throws IOException {
    Path file = folder.resolve("h.jsonl");
    try (RandomAccessFile large = new RandomAccessFile(file.toFile(), "rw")) {
      large.setLength(3L << 30); // It uses no space on the disk.
    }

    IOException refused = assertThrows(IOException.class, () -> HistoryFile.read(List.of(file)));

    assertThat(refused.getMessage()).contains("start Java with a higher -Xmx");
  }

  @Test
  void specialAndNonAsciiCharactersAreEscaped() {
    assertEquals("{\"k\":\"a\\\"b\\\\c\\nd\\u00E9\"}", Json.line(Map.of("k", "a\"b\\c\nd\u00e9")));
    assertEquals("{\"k\":\"\\uD83D\\uDDF3\"}", Json.line(Map.of("k", "\uD83D\uDDF3")));
  }

  @Test
  void filesAreMergedByTimeAndAFileMayHaveSeveralWriters() throws Exception {
    Path shared = folder.resolve("shared.jsonl");
    Path other = folder.resolve("other.jsonl");
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      String member = "n" + i + "#1";
      threads.add(new Thread(() -> write(shared, member)));
    }
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    write(other, "n9#1");

    List<Event> events = HistoryFile.read(List.of(shared, other));

    assertEquals(5_000, events.size());
    for (int i = 1; i < events.size(); i++) {
      assertThat(events.get(i - 1).begin())
          .as("in order")
          .isLessThanOrEqualTo(events.get(i).begin());
    }
  }

  @Test
  void anIncompleteLastLineIsIgnored() throws IOException {
    Path file = folder.resolve("h.jsonl");
    write(file, "a#1");
    Files.writeString(file, "{\"begin\":12,\"ki", StandardOpenOption.APPEND);

    assertEquals(1_000, HistoryFile.read(List.of(file)).size());
  }

  @Test
  void aCompleteLineThatIsNotAnEventIsAnError() throws IOException {
    Path file = folder.resolve("h.jsonl");
    Files.writeString(file, "{\"begin\":12,\"kind\":\"HELD\"}\n{\"begin\":13}\n");

    IOException refused = assertThrows(IOException.class, () -> HistoryFile.read(List.of(file)));

    assertEquals(
        file + ", line 2: An event requires 'begin' and 'kind': {\"begin\":13}",
        refused.getMessage());
  }

  @Test
  void theFirstAndLastOfManyEqualSamplesAreKept() throws IOException {
    Path file = folder.resolve("h.jsonl");
    Fake leadership = new Fake();
    try (HistoryFile writer = HistoryFile.open(file)) {
      for (int i = 0; i < 1_000; i++) {
        assertTrue(writer.sample("a#1", leadership));
      }
      leadership.held = false;
      writer.sample("a#1", leadership);
    }

    List<Event> events = HistoryFile.read(List.of(file));

    assertThat(events.size()).as(() -> events.size() + " are kept").isGreaterThanOrEqualTo(3);
    assertThat(events.size()).as(() -> events.size() + " are kept").isLessThan(500);
    assertEquals(Kind.HELD, events.get(events.size() - 2).kind());
    assertEquals(Kind.NOT_HELD, events.getLast().kind());
  }

  @Test
  void theSamplesAroundAnActionAreAllKept() throws IOException {
    Path file = folder.resolve("h.jsonl");
    Fake leadership = new Fake();
    try (HistoryFile writer = HistoryFile.open(file)) {
      for (int i = 0; i < 100; i++) {
        assertTrue(writer.sampleNow("a#1", leadership));
      }
      leadership.held = false;
      assertThat(writer.sampleNow("a#1", leadership)).isFalse();
    }

    assertThat(HistoryFile.read(List.of(file)))
        .extracting(Event::kind)
        .hasSize(101)
        .endsWith(Kind.HELD, Kind.NOT_HELD);
  }

  @Test
  void aCopyOfAnEventDiffersOnlyInItsNumber() {
    assertEquals(
        new Event(1, 2, "a#1", "ledger", Kind.HELD, 3, 9, "x"),
        new Event(1, 2, "a#1", "ledger", Kind.HELD, 3, 4, "x").withNumber(9));
  }

  @Test
  void aLongHistoryIsJudgedInSeconds() {
    List<Event> events = new ArrayList<>();
    for (int i = 0; i < 50_000; i++) {
      String member = "n" + i % 50 + "#" + i;
      events.add(Event.at(10L * i, member, "ledger", Kind.CAMPAIGNED, 0, ""));
      events.add(Event.at(10L * i + 1, member, "ledger", Kind.GRANTED, i + 1, ""));
      events.add(Event.at(10L * i + 2, member, "ledger", Kind.HELD, i + 1, ""));
      events.add(Event.at(10L * i + 9, member, "ledger", Kind.HELD, i + 1, ""));
    }
    Bounds bounds = Bounds.ofLease(Duration.ofSeconds(1));

    CompletableFuture<List<Violation>> judged =
        CompletableFuture.supplyAsync(() -> HistoryChecker.check(events, bounds), OwnThread::start);

    assertEquals(List.of(), judged.orTimeout(60, java.util.concurrent.TimeUnit.SECONDS).join());
  }

  private static void write(Path file, String member) {
    try (HistoryFile writer = HistoryFile.open(file)) {
      for (int i = 0; i < 1_000; i++) {
        writer.add(member, "ledger", Kind.CAMPAIGNED, i, "x".repeat(i % 100));
      }
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static final class Fake implements Leadership {
    boolean held = true;

    @Override
    public String election() {
      return "ledger";
    }

    @Override
    public FencingToken token() {
      return new FencingToken(1);
    }

    @Override
    public boolean isHeld() {
      return held;
    }

    @Override
    public Duration remaining() {
      return held ? Duration.ofSeconds(1) : Duration.ZERO;
    }

    @Override
    public <T> T whileHeld(Callable<T> action) throws Exception {
      return action.call();
    }

    @Override
    public CompletionStage<EndReason> ended() {
      return new CompletableFuture<>();
    }
  }
}
