package io.primacy.election.zookeeper;

import static io.primacy.election.zookeeper.Nodes.committed;
import static io.primacy.election.zookeeper.Nodes.read;
import static io.primacy.election.zookeeper.Nodes.text;
import static io.primacy.election.zookeeper.Nodes.write;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.testing.LogCapture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a record that is too large for ZooKeeper's client to read. With the default settings, this
 * applies to the largest record that a server accepts, because the read response is longer than the
 * write request.
 */
@Tag("service")
final class LargeRecordTest {

  private static final String RECORD = "/primacy/test/elections/ledger";
  private static final int TOO_LARGE = 1_048_500;

  @AutoClose private static final TestEnsemble ensemble = TestEnsemble.of(1);

  @Test
  void anOversizedRecordIsReportedAndReplacedWithoutLosingTheConnection() throws Exception {
    try (ZookeeperBackend before = Nodes.open(ensemble.connect());
        Operator operator = new Operator(ensemble.connect())) {
      committed(write(before, "ledger", 0, "before"));
      operator.zooKeeper().setData(RECORD, new byte[TOO_LARGE], -1);
    }
    try (LogCapture logged = Nodes.captureWarnings();
        ZookeeperBackend node = Nodes.open(ensemble.connect())) {
      StoredRecord large = read(node, "ledger").orElseThrow();
      assertThat(large.value().length).isGreaterThan(StoredRecord.MAX_BYTES);
      assertThat(text(large)).as(text(large).strip()).startsWith("This record has 1048500 bytes");
      assertInstanceOf(WriteOutcome.Conflict.class, write(node, "ledger", 0, "lost"));
      committed(write(node, "ledger", large.version(), "after"));
      assertEquals("after", text(read(node, "ledger").orElseThrow()));
      assertThat(logged.messages()).noneMatch(message -> message.contains("lost"));
    }
  }

  @Test
  void aNodeThatHasReadTheRecordBeforeLosesItsConnectionOnlyOnce() throws Exception {
    try (LogCapture logged = Nodes.captureWarnings();
        ZookeeperBackend node = Nodes.open(ensemble.connect());
        Operator operator = new Operator(ensemble.connect())) {
      operator.deleteAll(RECORD);
      committed(write(node, "ledger", 0, "before"));
      operator.zooKeeper().setData(RECORD, new byte[TOO_LARGE], -1);
      // Reads at the same time, also while the client notices that its connection has ended.
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
      while (System.nanoTime() - end < 0) {
        node.read(Nodes.key("ledger"));
        LockSupport.parkNanos(100_000);
      }
      await("the large record").until(() -> isLarge(node));
      assertEquals(
          1, logged.messages().stream().filter(message -> message.contains("lost")).count());
    }
  }

  @Test
  void aClientThatAcceptsOnlySmallAnswersSaysSo() throws Exception {
    try (ZookeeperBackend other = Nodes.open(ensemble.connect());
        ZookeeperBackend node = Nodes.open(ensemble.connect(), "client.jute.maxbuffer", "20000")) {
      committed(write(other, "small", 0, "x".repeat(30_000)));

      var failure = assertThrows(ExecutionException.class, () -> read(node, "small"));

      assertThat(failure.getMessage())
          .contains("Remove primacy.election.zookeeper.client.jute.maxbuffer");
    }
  }

  private static boolean isLarge(ZookeeperBackend node) {
    try {
      return read(node, "ledger").orElseThrow().value().length > StoredRecord.MAX_BYTES;
    } catch (Exception e) {
      return false; // No answer in time.
    }
  }
}
