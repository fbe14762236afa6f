package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.committed;
import static io.primacy.election.zookeeper.Nodes.get;
import static io.primacy.election.zookeeper.Nodes.text;
import static io.primacy.election.zookeeper.Nodes.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.testing.LogCapture;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node with many elections reads all their records at once, for example when it starts. */
@Tag("service")
final class ManyReadsTest {

  private static final int COUNT = 300;
  private static final int LAST = COUNT - 1;

  @AutoClose private static final TestEnsemble ensemble = TestEnsemble.of(1);

  @Test
  void readsShareRequestsAndEachGetsItsOwnResult() throws Exception {
    try (ZookeeperBackend writer = open("shared");
        ZookeeperBackend node = open("shared");
        Operator operator = new Operator(ensemble.connect())) {
      long[] versions = new long[COUNT];
      for (int i = 0; i < COUNT; i += 2) {
        versions[i] = committed(write(writer, "e" + i, 0, "value " + i));
      }
      String secret = "/primacy/shared/elections/e" + (LAST - 1);
      operator.allow(secret, Collections.singletonList(new ACL(Perms.WRITE, Ids.ANYONE_ID_UNSAFE)));
      long before = requests();

      List<CompletionStage<Optional<StoredRecord>>> reads = readAll(node);

      for (int i = 0; i < LAST - 1; i++) {
        Optional<StoredRecord> found = get(reads.get(i));
        assertEquals(i % 2 == 0 ? "value " + i : "", found.map(Nodes::text).orElse(""));
        assertEquals(versions[i], found.map(StoredRecord::version).orElse(0L));
      }
      var refused = assertThrows(ExecutionException.class, () -> get(reads.get(LAST - 1)));
      assertThat(refused.getMessage()).contains(secret);
      assertEquals(Optional.empty(), get(reads.get(LAST)));
      long requests = requests() - before;
      assertThat(requests).as(requests + " requests").isLessThan(COUNT / 2);
      committed(write(node, "e200", versions[200], "replaced"));
    }
  }

  @Test
  void theLargestRecordsFitIntoTheAnswers() throws Exception {
    try (LogCapture logged = Nodes.captureWarnings();
        ZookeeperBackend writer = open("full");
        ZookeeperBackend node = open("full")) {
      String largest = "x".repeat(StoredRecord.MAX_BYTES);
      for (int i = COUNT - 40; i < COUNT; i++) {
        committed(write(writer, "e" + i, 0, largest));
      }

      for (var read : readAll(node).subList(COUNT - 40, COUNT)) {
        assertEquals(largest, text(get(read).orElseThrow()));
      }
      assertEquals(0, losses(logged));
    }
  }

  /** Each of the two fits into an answer, so a node reads them again and again. */
  @Test
  void znodesThatAreTooLargeTogetherInterruptTheConnectionOnlyOnce() throws Exception {
    try (LogCapture logged = Nodes.captureWarnings();
        ZookeeperBackend node = open("large");
        Operator operator = new Operator(ensemble.connect())) {
      for (int i = LAST - 2; i <= LAST; i++) {
        committed(write(node, "e" + i, 0, "small"));
        operator.zooKeeper().setData("/primacy/large/elections/e" + i, new byte[600_000], -1);
      }

      for (int round = 0; round < 3; round++) {
        List<CompletionStage<Optional<StoredRecord>>> reads = readAll(node);
        assertEquals(Optional.empty(), get(reads.get(LAST - 3)));
        assertEquals(600_000, get(reads.get(LAST)).orElseThrow().value().length);
        for (var read : reads) {
          get(read);
        }
      }
      assertThat(losses(logged)).as(logged.messages().toString()).isLessThanOrEqualTo(1);
    }
  }

  @Test
  void aRecordThatWasFoundIsWatchedBeforeTheNextRequest() throws Exception {
    try (ZookeeperBackend other = open("watched");
        ZookeeperBackend node = open("watched")) {
      long version = committed(write(other, "e" + LAST, 0, "theirs"));
      AtomicInteger hints = new AtomicInteger();
      for (int i = 0; i < LAST; i++) {
        node.watch(Nodes.key("e" + i), changed -> {});
      }
      node.watch(Nodes.key("e" + LAST), changed -> hints.incrementAndGet());

      Nodes.read(node, "e" + LAST);
      committed(write(node, "e" + LAST, version, "ours"));

      assertThat(hints.get()).isGreaterThan(0);
    }
  }

  private static ZookeeperBackend open(String namespace) throws Exception {
    ZookeeperBackend node = Nodes.open(ensemble.connect(), namespace, Nodes.CALL_TIMEOUT);
    Nodes.read(node, "connects");
    return node;
  }

  /* The server does not answer meanwhile, so that the reads overlap also on a busy machine. */
  private static List<CompletionStage<Optional<StoredRecord>>> readAll(ZookeeperBackend node)
      throws Exception {
    ensemble.signal(0, "STOP");
    try {
      return IntStream.range(0, COUNT).mapToObj(i -> node.read(Nodes.key("e" + i))).toList();
    } finally {
      ensemble.signal(0, "CONT");
    }
  }

  private static long requests() {
    return Pattern.compile("Received: (\\d+)")
        .matcher(ensemble.ask(0, "srvr"))
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)))
        .findFirst()
        .orElseThrow();
  }

  private static long losses(LogCapture logged) {
    return logged.messages().stream().filter(message -> message.contains("lost")).count();
  }
}
