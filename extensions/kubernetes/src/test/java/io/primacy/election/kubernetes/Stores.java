package io.primacy.election.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.StoreRecovery.Inspection;
import io.primacy.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;

/** Opens stores, and waits for the results of their calls. */
public final class Stores {

  /** For calls that are answered, also on a busy machine. */
  public static final Duration PATIENCE = Duration.ofMinutes(1);

  public static final RecordKey LEDGER = new RecordKey("elections", "ledger");
  public static final String NAME = LeaseObject.name("default/elections/ledger");

  private Stores() {}

  public static ElectionBackend open(Path kubeconfig, Duration callTimeout) {
    return new KubernetesProvider()
        .open(context(Map.of("kubeconfig", kubeconfig.toString()), callTimeout));
  }

  public static BackendContext context(Map<String, String> raw, Duration callTimeout) {
    return context(raw, callTimeout, Environment.system());
  }

  static BackendContext context(
      Map<String, String> raw, Duration callTimeout, Environment environment) {
    List<String> problems = new ArrayList<>();
    Settings settings =
        Settings.check("election.kubernetes.", new KubernetesProvider().settings(), raw, problems);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(problems.toString());
    }
    return new BackendContext(
        "default", "n1", settings, callTimeout, callTimeout.multipliedBy(4), environment);
  }

  /** Writes a kubeconfig that names a server and a file with the token. */
  public static Path kubeconfig(Path directory, String server) throws IOException {
    Files.writeString(directory.resolve("token"), "first");
    return Files.writeString(
        directory.resolve("config"),
        """
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: test, namespace: shop}}]
        clusters: [{name: test, cluster: {server: "%s"}}]
        users: [{name: test, user: {tokenFile: token}}]
        """
            .formatted(server));
  }

  public static Optional<StoredRecord> read(ElectionBackend store) {
    return store.read(LEDGER).toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
  }

  public static WriteOutcome write(ElectionBackend store, long expectedVersion, String value) {
    return store
        .write(LEDGER, expectedVersion, value.getBytes(UTF_8))
        .toCompletableFuture()
        .orTimeout(2, TimeUnit.MINUTES)
        .join();
  }

  public static long commit(ElectionBackend store, long expectedVersion, String value) {
    WriteOutcome outcome = write(store, expectedVersion, value);
    if (outcome instanceof WriteOutcome.Committed committed) {
      return committed.version();
    }
    throw new AssertionError(outcome.toString());
  }

  public static Inspection inspect(ElectionBackend store) {
    return join(store.recovery().orElseThrow().inspect());
  }

  public static <T> T join(CompletionStage<T> call) {
    return call.toCompletableFuture().orTimeout(2, TimeUnit.MINUTES).join();
  }

  public static String text(Optional<StoredRecord> record) {
    return record.map(found -> new String(found.value(), UTF_8)).orElse("none");
  }

  public static ConditionFactory await(String expected) {
    return Await.await(expected).atMost(PATIENCE);
  }
}
