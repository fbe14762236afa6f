package io.primacy.election.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.WritePurpose;
import io.primacy.election.tck.sim.VirtualTime;
import io.primacy.election.zookeeper.VersionCache.CachedVersion;
import io.primacy.testing.Fields;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.KeeperException.Code;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads and writes of a record with version 10, whose answers are lost, late or outdated. */
final class UncertainAnswersTest {

  private static final String PATH = "/primacy/test/elections/ledger";

  @AutoClose private final ScriptedZookeeper zooKeeper = new ScriptedZookeeper();
  private final VersionCache versions = new VersionCache();
  private ZookeeperConnection connection;
  private ConditionalWrite.Context context;

  UncertainAnswersTest() throws IOException {}

  @BeforeEach
  void connect() throws ReflectiveOperationException {
    EventLoop loop = VirtualTime.seeded(1).newLoop("client");
    ClientSetup setup = ClientSetup.of(Nodes.context("127.0.0.1:1", "test", Nodes.CALL_TIMEOUT));
    ConnectionLog log = new ConnectionLog(setup);
    ZookeeperErrors errors = Nodes.errors(log);
    EnsembleCheck check =
        new EnsembleCheck(setup, new Layout("/primacy", "test"), errors, loop, versions);
    connection = new ZookeeperConnection(setup, loop, log, errors, check, session -> {});
    ZnodeReader reader =
        new ZnodeReader(connection, errors, loop, versions, check::state, path -> {});
    context =
        new ConditionalWrite.Context(
            connection,
            reader,
            versions,
            errors,
            new NewZnodeAcl(
                Nodes.context("127.0.0.1:1", "test", Nodes.CALL_TIMEOUT),
                new Layout("/primacy", "test"),
                errors),
            "/primacy",
            () -> 42);
    beginSession().catchUp(() -> {}, code -> {});
    zooKeeper.answer("multi", Code.OK);
    versions.remember(PATH, new CachedVersion(10, 0, 42, true));
  }

  /* A read could show the write's own result, which would pass for a rival's. */
  @ParameterizedTest
  @CsvSource({
    "0, CONNECTIONLOSS",
    "0, SESSIONEXPIRED",
    "10, CONNECTIONLOSS",
    "10, OPERATIONTIMEOUT",
    "10, SESSIONEXPIRED",
    "10, SESSIONMOVED",
    "10, UNKNOWNSESSION"
  })
  void aWriteWithoutAnAnswerIsUnknownAndNeitherRepeatedNorReadBack(long expected, Code code) {
    CompletableFuture<WriteOutcome> write = write(expected);

    zooKeeper.answer("multi", code);

    assertThat(write).isCompletedWithValueMatching(WriteOutcome.Unknown.class::isInstance);
    assertThat(zooKeeper.next()).isEmpty();
  }

  @Test
  void aRejectedWriteIsUnknownIfTheRecordCannotBeRead() {
    CompletableFuture<WriteOutcome> write = write(10);

    zooKeeper.answer("multi", Code.BADVERSION);
    zooKeeper.answer("getData", Code.NOAUTH);

    assertThat(write).isCompletedWithValueMatching(WriteOutcome.Unknown.class::isInstance);
  }

  /* The version may come from a node whose server is ahead of this one. */
  @Test
  void aWriteOfAnUnknownVersionLetsTheServerCatchUpBeforeItReads() {
    write(11);

    zooKeeper.answer("multi", Code.OK);

    assertThat(zooKeeper.next()).contains("getData");
  }

  @Test
  void aRivalThatWritesWhileTheMarkIsReplacedWins() {
    CompletableFuture<WriteOutcome> write = write(10);
    zooKeeper.answer("multi", Code.NONODE);
    zooKeeper.answerWithVersion("getData", 10);
    zooKeeper.answer("create", Code.OK);

    zooKeeper.answerWithVersion("getData", 11);

    assertThat(write).isCompletedWithValueMatching(WriteOutcome.Conflict.class::isInstance);
    assertThat(zooKeeper.next()).contains("delete");
  }

  @Test
  void aReadNeverReturnsAnOlderVersion() {
    CompletableFuture<?> read = read();

    zooKeeper.answerWithVersion("getData", 9);

    assertThatThrownBy(() -> read.getNow(null)).hasMessageContaining("has lost data");
  }

  @Test
  void anAnswerOfAnEarlierSessionIsNotUsed() throws ReflectiveOperationException {
    CompletableFuture<?> read = read();
    beginSession();

    zooKeeper.answer("getData", Code.NONODE);

    assertThat(read).isNotDone();
  }

  private ZookeeperSession beginSession() throws ReflectiveOperationException {
    ZookeeperSession session = new ZookeeperSession(zooKeeper, "/primacy", error -> {});
    Fields.set(connection, "session", session);
    Fields.set(connection, "usable", true);
    return session;
  }

  private CompletableFuture<WriteOutcome> write(long expected) {
    CompletableFuture<WriteOutcome> call = new CompletableFuture<>();
    new ConditionalWrite(context, PATH, expected, new byte[1], WritePurpose.OTHER, call).start();
    return call;
  }

  private CompletableFuture<?> read() {
    CompletableFuture<Object> call = new CompletableFuture<>();
    context.reader().read(call, PATH, call::complete, call::completeExceptionally);
    return call;
  }
}
