package io.primacy.election.zookeeper;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import io.primacy.testing.LogCapture;
import io.primacy.voters.LocalVoters;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.logging.Level;
import org.apache.zookeeper.client.ZKClientConfig;

/** Opens backends, and waits for the results of their operations. */
final class Nodes {

  /** Only a busy machine needs more than a few seconds. */
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** For calls that the store answers. */
  static final Duration CALL_TIMEOUT = Duration.ofMinutes(1);

  /** For calls that must fail because nothing answers. */
  static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

  static final Duration LEASE = Duration.ofSeconds(4);

  /** A busy machine must not end a session. The test servers grant no longer ones. */
  private static final String SESSION_TIMEOUT = "10s";

  private Nodes() {}

  static ZookeeperBackend open(String connect, String... settings) {
    return open(connect, "test", CALL_TIMEOUT, settings);
  }

  static ZookeeperBackend open(
      String connect, String namespace, Duration callTimeout, String... settings) {
    List<String> all = new ArrayList<>(List.of("session-timeout", SESSION_TIMEOUT));
    all.addAll(List.of(settings));
    return ZookeeperBackend.open(
        context(connect, namespace, callTimeout, all.toArray(String[]::new)));
  }

  static BackendContext context(
      String connect, String namespace, Duration callTimeout, String... settings) {
    Map<String, String> raw = new HashMap<>(Map.of("connect", connect));
    for (int i = 0; i < settings.length; i += 2) {
      raw.put(settings[i], settings[i + 1]);
    }
    List<String> problems = new ArrayList<>();
    Settings checked =
        Settings.check("election.zookeeper.", new ZookeeperProvider().settings(), raw, problems);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", problems));
    }
    return new BackendContext(namespace, "n1", checked, callTimeout, LEASE, Environment.system());
  }

  static ConnectionLog connectionLog() {
    return new ConnectionLog(ClientSetup.of(context("127.0.0.1:1", "test", CALL_TIMEOUT)));
  }

  static ZookeeperErrors errors(ConnectionLog log) {
    return new ZookeeperErrors("/primacy", new SaslSetup(new ZKClientConfig()), log);
  }

  static RecordKey key(String name) {
    return new RecordKey("elections", name);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static String text(StoredRecord stored) {
    return new String(stored.value(), StandardCharsets.UTF_8);
  }

  static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(PATIENCE.toSeconds(), SECONDS);
  }

  static Optional<StoredRecord> read(ElectionBackend backend, String name) throws Exception {
    return get(backend.read(key(name)));
  }

  static WriteOutcome write(ElectionBackend backend, String name, long expected, String value)
      throws Exception {
    return get(backend.write(key(name), expected, bytes(value)));
  }

  /**
   * Returns the version of a write that must take effect, and repeats it while its outcome is
   * unknown, as it may be after a change of the servers or the connection. If an earlier attempt
   * took effect, the conflict reads back its value.
   */
  static long commit(ElectionBackend backend, String name, long expected, String value) {
    return committed(LocalVoters.writeUntilKnown(backend, key(name), expected, value));
  }

  /** The version of a write that must be committed. */
  static long committed(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Committed committed) {
      return committed.version();
    }
    throw new AssertionError("Expected Committed, found " + outcome);
  }

  static Optional<StoredRecord> conflicting(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Conflict conflict) {
      return conflict.current();
    }
    throw new AssertionError("Expected Conflict, found " + outcome);
  }

  static Throwable unknown(WriteOutcome outcome) {
    if (outcome instanceof WriteOutcome.Unknown unknown) {
      return unknown.cause();
    }
    throw new AssertionError("Expected Unknown, found " + outcome);
  }

  static LogCapture captureWarnings() {
    return LogCapture.of(Level.WARNING, "io.primacy.election.zookeeper");
  }
}
