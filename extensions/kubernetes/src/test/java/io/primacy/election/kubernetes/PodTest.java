package io.primacy.election.kubernetes;

import static io.primacy.election.kubernetes.Stores.LEDGER;
import static io.primacy.election.kubernetes.Stores.commit;
import static io.primacy.election.kubernetes.Stores.read;
import static io.primacy.election.kubernetes.Stores.text;
import static io.primacy.election.kubernetes.Stores.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.election.spi.Registration;
import io.primacy.kubernetes.KubernetesProcesses;
import io.primacy.kubernetes.KubernetesServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process with the files of a pod and the Roles of examples/kubernetes/rights.yaml, on a real API
 * server.
 */
@Tag("service")
@EnabledIf(
    value = "io.primacy.kubernetes.KubernetesServer#isInstalled",
    disabledReason = KubernetesServer.MISSING)
final class PodTest {

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(8);

  @TempDir Path directory;
  private KubernetesProcesses processes;
  private KubernetesServer server;
  private Path account;

  @BeforeEach
  void start() throws Exception {
    processes = KubernetesProcesses.started(directory);
    server = processes.server();
    account = Files.createDirectory(directory.resolve("serviceaccount"));
    mount("old");
    for (String file : List.of("token", "ca.crt", "namespace")) {
      Files.createSymbolicLink(account.resolve(file), Path.of("..data", file));
    }
  }

  @AfterEach
  void stop() {
    processes.close();
  }

  /* As kubelet does: it replaces the link to the folder with the files. */
  private void mount(String pod) throws Exception {
    Path files = Files.createDirectory(account.resolve("..of-" + pod));
    Files.writeString(files.resolve("token"), server.token(pod));
    Files.copy(directory.resolve("ca.crt"), files.resolve("ca.crt"));
    Files.writeString(files.resolve("namespace"), "default");
    Path link = Files.createSymbolicLink(account.resolve("..next"), files.getFileName());
    Files.move(
        link,
        account.resolve("..data"),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
  }

  /* Of a Role of the example. */
  private List<String> verbs(String role) throws Exception {
    return List.of(
        server
            .shell("kubectl get role " + role + " -o 'jsonpath={.rules[*].verbs[*]}'")
            .split(" "));
  }

  private ElectionBackend open() {
    Map<String, String> variables =
        Map.of(
            "KUBERNETES_SERVICE_HOST",
            "127.0.0.1",
            "KUBERNETES_SERVICE_PORT",
            Integer.toString(server.port()));
    BackendContext context = Stores.context(Map.of(), CALL_TIMEOUT);
    return new KubernetesBackend(
        context, () -> Access.find(context.settings(), variables::get, account));
  }

  @Test
  void aPodUsesItsServiceAccountAndEachNewToken() throws Exception {
    Queue<Long> hints = new ConcurrentLinkedQueue<>();
    try (ElectionBackend store = open()) {
      long version = commit(store, 0, "one");
      Registration watch = store.watch(LEDGER, hints::add);
      try (watch) {
        Stores.await("hint").until(() -> !hints.isEmpty());
        mount("new");
        server.revoke("old");
        processes.stop();
        processes.start();

        assertEquals("one", text(read(store)));
        hints.clear();
        commit(store, version, "two");
        Stores.await("hint after the restart").until(() -> !hints.isEmpty());
      }
    }
  }

  private static List<String> warnings(ElectionBackend store) {
    return store.warnings("n1").toCompletableFuture().join();
  }

  @Test
  void theReaderRoleAllowsOnlyReadingAndWatching() throws Exception {
    try (ElectionBackend node = open()) {
      commit(node, 0, "one");
    }
    server.shell(
        """
        kubectl delete rolebinding payments-elections
        kubectl create rolebinding reader --role=primacy-reader --serviceaccount=default:payments
        """);
    server.awaitAllowed(verbs("primacy-reader"));
    Queue<Long> hints = new ConcurrentLinkedQueue<>();
    try (ElectionBackend store = open()) {
      long version = read(store).orElseThrow().version();
      Registration watch = store.watch(LEDGER, hints::add);
      try (watch) {
        Stores.await("hint").until(() -> !hints.isEmpty());
      }
      assertThat(problem(write(store, version, "two"))).contains("cannot patch resource");
    }
  }

  private static String problem(WriteOutcome outcome) {
    return String.valueOf(
        assertInstanceOf(WriteOutcome.Unknown.class, outcome).cause().getMessage());
  }

  /** Without one of its verbs, something fails, and the message names the rule to add. */
  @Test
  void theRoleOfANodeContainsNothingUnnecessary() throws Exception {
    List<String> verbs = verbs("primacy-node");
    assertEquals(5, verbs.size());
    long version;
    try (ElectionBackend store = open()) {
      version = commit(store, 0, "one");
    }
    for (String verb : verbs) {
      server.allow(verbs.stream().filter(other -> !other.equals(verb)).toList());
      try (ElectionBackend store = open()) {
        String problem =
            switch (verb) {
              case "get" -> assertThrows(CompletionException.class, () -> read(store)).getMessage();
              case "create" -> {
                server.delete(Stores.NAME);
                yield problem(write(store, 0, "two"));
              }
              case "patch" -> problem(write(store, version, "two"));
              default -> {
                Registration watch = store.watch(LEDGER, hint -> {});
                try (watch) {
                  Stores.await("warning").until(() -> !warnings(store).isEmpty());
                  yield warnings(store).get(0);
                }
              }
            };
        assertThat(problem).contains("cannot " + verb + " resource");
        assertThat(problem).contains("Add this rule to the Role of this process");
      }
    }
  }
}
