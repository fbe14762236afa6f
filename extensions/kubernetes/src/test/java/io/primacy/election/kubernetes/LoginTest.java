package io.primacy.election.kubernetes;

import static io.primacy.election.kubernetes.Stores.commit;
import static io.primacy.election.kubernetes.Stores.read;
import static io.primacy.election.kubernetes.Stores.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.kubernetes.internal.config.ExecPlugin;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Credentials that change or take long while a store is open. */
final class LoginTest {

  @TempDir Path directory;

  private static void replace(Path file, String text, String other) throws IOException {
    Files.writeString(file, Files.readString(file).replace(text, other));
  }

  private static void reject(FakeKubernetes kubernetes, ElectionBackend store) {
    kubernetes.refuse("GET", 401, "Unauthorized", "Unauthorized");
    assertThrows(CompletionException.class, () -> read(store));
    kubernetes.tokens.clear();
  }

  @Test
  void newCredentialsAreUsedButNeverAnotherClusterOrNamespace() throws Exception {
    try (FakeKubernetes kubernetes = new FakeKubernetes();
        FakeKubernetes other = new FakeKubernetes();
        ElectionBackend store =
            Stores.open(Stores.kubeconfig(directory, kubernetes.address()), Stores.PATIENCE)) {
      Path file = directory.resolve("config");
      commit(store, 0, "one");

      replace(file, "tokenFile: token", "token: second");
      reject(kubernetes, store);
      assertEquals("one", text(read(store)));
      assertEquals("Bearer second", kubernetes.tokens.peek());

      replace(file, "namespace: shop", "namespace: elsewhere");
      reject(kubernetes, store);
      assertEquals("one", text(read(store)));

      Stores.kubeconfig(directory, other.address());
      reject(kubernetes, store);
      assertEquals("one", text(read(store)));
      assertEquals("Bearer second", kubernetes.tokens.peek());
      assertEquals(List.of(), List.copyOf(other.requests));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          username: a, password: b                           | Basic YTpi
          auth-provider: {name: oidc, config: {id-token: c}} | Bearer c
          """)
  void olderKindsOfLoginAreSent(String user, String header) throws Exception {
    try (FakeKubernetes kubernetes = new FakeKubernetes()) {
      Path file = Stores.kubeconfig(directory, kubernetes.address());
      replace(file, "tokenFile: token", user);
      try (ElectionBackend store = Stores.open(file, Stores.PATIENCE)) {
        assertEquals("none", text(read(store)));
      }
      assertEquals(header, kubernetes.tokens.peek());
    }
  }

  @Test
  void aCommandLogsInBeforeItsFirstCallBegins() throws Exception {
    Path done = directory.resolve("done");
    try (FakeKubernetes kubernetes = new FakeKubernetes()) {
      Path file = Stores.kubeconfig(directory, kubernetes.address());
      String script = "touch " + done + "; echo \"status: {token: t}\"";
      replace(file, "tokenFile: token", "exec: {command: sh, args: [-c, '" + script + "']}");
      BackendContext node = Stores.context(Map.of("kubeconfig", file.toString()), Stores.PATIENCE);
      BackendContext command =
          new BackendContext(
              "default",
              "n1",
              node.settings(),
              node.callTimeout(),
              node.lease(),
              node.environment(),
              true);
      try (ElectionBackend store = new KubernetesProvider().open(command)) {
        assertTrue(Files.exists(done));
        assertEquals("none", text(read(store)));
      }
    }
  }

  @Test
  void theStoresOfAProcessShareOneLoginUntilItIsRejected() throws Exception {
    Path runs = directory.resolve("runs");
    try (FakeKubernetes kubernetes = new FakeKubernetes()) {
      Path file = Stores.kubeconfig(directory, kubernetes.address());
      String script = "echo >>" + runs + "; echo \"status: {token: t}\"";
      replace(file, "tokenFile: token", "exec: {command: sh, args: [-c, '" + script + "']}");
      try (ElectionBackend first = Stores.open(file, Stores.PATIENCE)) {
        assertEquals("none", text(read(first)));
      }
      try (ElectionBackend second = Stores.open(file, Stores.PATIENCE)) {
        assertEquals("none", text(read(second)));
        assertEquals(1, Files.readAllLines(runs).size());

        reject(kubernetes, second);

        assertEquals("none", text(read(second)));
        assertEquals(2, Files.readAllLines(runs).size());
      }
    }
  }

  @Test
  void aProgramThatHangsIsKilledAtItsTimeLimit() {
    ObjectNode entry = Json.MAPPER.createObjectNode().put("command", "sleep");
    entry.putArray("args").add("601");
    ExecPlugin plugin =
        new ExecPlugin(
            new ExecPlugin.Program(
                entry, directory, MissingNode.getInstance(), Duration.ofMillis(200)));

    String problem = assertThrows(IOException.class, plugin::token).getMessage();

    assertThat(problem).contains("login program 'sleep' did not finish");
    Stores.await("end of the program").until(() -> !sleeps("601"));
  }

  @Test
  void aProgramThatHangsBlocksNothingElseAndEndsWithTheStore() throws Exception {
    try (FakeKubernetes kubernetes = new FakeKubernetes()) {
      Path file = Stores.kubeconfig(directory, kubernetes.address());
      replace(file, "tokenFile: token", "exec: {command: sh, args: [-c, 'sleep 602; true']}");
      Access access =
          Access.find(
              Stores.context(Map.of("kubeconfig", file.toString()), Stores.PATIENCE).settings(),
              name -> null,
              directory);
      try (ElectionBackend store =
          new KubernetesBackend(Stores.context(Map.of(), Duration.ofMillis(300)), () -> access)) {
        CompletableFuture<?> first = store.read(Stores.LEDGER).toCompletableFuture();
        Stores.await("program").until(() -> sleeps("602"));

        access.credentials().onRejected(); // The event loop calls this.
        String problem = assertThrows(CompletionException.class, () -> read(store)).getMessage();

        assertTrue(first.isCompletedExceptionally());
        assertThat(problem).contains("the login program '", "' is still running");
        assertFalse(kubernetes.requests.iterator().hasNext());
      }
      Stores.await("end of the program").until(() -> !sleeps("602"));
    }
  }

  private static boolean sleeps(String seconds) {
    return ProcessHandle.current()
        .descendants()
        .anyMatch(one -> one.info().commandLine().orElse("").endsWith("sleep " + seconds));
  }
}
