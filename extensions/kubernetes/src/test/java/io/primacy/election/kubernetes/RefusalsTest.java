package io.primacy.election.kubernetes;

import static io.primacy.election.kubernetes.Stores.commit;
import static io.primacy.election.kubernetes.Stores.read;
import static io.primacy.election.kubernetes.Stores.text;
import static io.primacy.election.kubernetes.Stores.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import io.primacy.kubernetes.KubernetesProcesses;
import io.primacy.kubernetes.KubernetesServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Each refusal of a real API server names its own cause, and what helps. */
@Tag("service")
@EnabledIf(
    value = "io.primacy.kubernetes.KubernetesServer#isInstalled",
    disabledReason = KubernetesServer.MISSING)
final class RefusalsTest {

  @TempDir static Path directory;
  @AutoClose private static KubernetesProcesses processes;
  private static KubernetesServer server;

  @BeforeAll
  static void start() throws Exception {
    processes = KubernetesProcesses.started(directory);
    server = processes.server();
    Files.writeString(directory.resolve("node"), server.kubeconfig(server.address()));
  }

  private static ElectionBackend open(String kubeconfig, String namespace) {
    Map<String, String> settings =
        Map.of("kubeconfig", directory.resolve(kubeconfig).toString(), "namespace", namespace);
    return new KubernetesProvider().open(Stores.context(settings, Stores.PATIENCE));
  }

  private static BackendException failedRead(ElectionBackend store) {
    return assertInstanceOf(
        BackendException.class,
        assertThrows(CompletionException.class, () -> read(store)).getCause());
  }

  private static void assertContains(Throwable failure, String... parts) {
    for (String part : parts) {
      assertThat(failure.getMessage()).contains(part);
    }
  }

  private static void assertCreationIsRefused(String namespace, String... parts) {
    try (ElectionBackend store = open("kubeconfig", namespace)) {
      BackendException cause =
          assertInstanceOf(
              BackendException.class,
              assertInstanceOf(WriteOutcome.Unknown.class, write(store, 0, "one")).cause());
      assertTrue(cause.isRefusal(), cause.getMessage());
      assertContains(cause, parts);
      assertThat(cause.getMessage()).doesNotContain("Add this rule");
    }
  }

  @Test
  void aMissingNamespaceIsNotAMissingRecord() throws Exception {
    assertCreationIsRefused("later", "Check that the namespace later exists");
    try (ElectionBackend store = open("kubeconfig", "later")) {
      BackendException cause = failedRead(store);
      assertTrue(cause.isRefusal());
      assertContains(cause, "Check that the namespace later exists");

      server.shell("kubectl create namespace later");

      assertEquals("none", text(read(store)));
      commit(store, 0, "one");
    }
  }

  @Test
  void aNodeNeedsNoRightToReadItsNamespace() {
    try (ElectionBackend store = open("node", "default")) {
      assertEquals("none", text(read(store)));
    }
  }

  @Test
  void aTerminatingNamespaceIsNotReportedAsAMissingPermission() throws Exception {
    server.shell("kubectl create namespace old; kubectl delete namespace old --wait=false");

    assertCreationIsRefused("old", "being terminated", "Use another namespace");
  }

  @Test
  void anExceededQuotaIsNotReportedAsAMissingPermission() throws Exception {
    // The last command does the work of the controller for quotas.
    server.shell(
        """
        leases=count/leases.coordination.k8s.io
        kubectl create namespace full
        kubectl -n full create quota leases --hard=$leases=0
        kubectl -n full patch quota leases --subresource=status --type=merge -p '{"status":
          {"hard": {"'$leases'": "0"}, "used": {"'$leases'": "0"}}}'
        """);

    assertCreationIsRefused("full", "exceeded quota", "Check the quotas of the namespace full");
  }

  @Test
  void anAdmissionPolicyIsNamed() throws Exception {
    server.shell("kubectl create namespace guarded");
    AutoCloseable policy = server.refuseWrites(LeaseObject.NAMESPACE_LABEL, "default");
    try {
      assertCreationIsRefused("guarded", "read-only for a test", "admission policies");
    } finally {
      policy.close();
    }
  }

  @Test
  void aMisspeltRoleIsNamedAlsoInALongAnswer() throws Exception {
    String namespace = "payments-production-europe";
    server.shell(
        """
        kubectl create namespace %1$s
        kubectl -n %1$s create rolebinding nodes --role=primacy-nodes --serviceaccount=default:payments
        """
            .formatted(namespace));

    try (ElectionBackend store = open("node", namespace)) {
      assertContains(
          failedRead(store), "cannot get resource", "\"primacy-nodes\" not found", "Add this rule");
    }
  }

  @Test
  void anUntrustedCertificateIsReportedWithTheSettingToCheck() throws Exception {
    Files.writeString(
        directory.resolve("distrustful"),
        server.kubeconfig(server.address()).replaceFirst(", certificate-authority: \".*?\"", ""));

    try (ElectionBackend store = open("distrustful", "default")) {
      assertContains(failedRead(store), server.address(), "Check certificate-authority");
    }
  }
}
