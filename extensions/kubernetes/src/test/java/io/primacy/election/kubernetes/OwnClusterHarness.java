package io.primacy.election.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.kubernetes.internal.client.Answer;
import io.primacy.election.kubernetes.internal.client.ApiServer;
import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Capability;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import io.primacy.election.tck.BackendHarness;
import io.primacy.election.tck.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs the kit on the cluster of the present context of {@code kubectl}, in a namespace that only
 * this test uses. It deletes records, but stops no server and disturbs no network.
 */
final class OwnClusterHarness implements BackendHarness {

  /** The system property with the name of the namespace. */
  static final String NAMESPACE = "kubernetes.namespace";

  private static final String PROBE = "primacy-tck-rights";

  private final Map<String, String> settings = Map.of("namespace", System.getProperty(NAMESPACE));
  private final ElectionProvider provider = new WithoutRestart();
  private final EventLoop loop = Environment.system().newLoop("administrator");
  private ApiServer administrator;

  /** The kit cannot restart the servers, so it cannot test what needs a restart. */
  private static final class WithoutRestart implements ElectionProvider {

    private final ElectionProvider real = new KubernetesProvider();

    @Override
    public String name() {
      return real.name();
    }

    @Override
    public List<Setting<?>> settings() {
      return real.settings();
    }

    @Override
    public Set<Capability> capabilities() {
      return Set.of(Capability.SURVIVES_OPERATOR_DELETION);
    }

    @Override
    public ElectionBackend open(BackendContext context) {
      return real.open(context);
    }
  }

  @Override
  public void start() {
    List<String> problems = new ArrayList<>();
    Settings checked =
        Settings.check("election.kubernetes.", provider.settings(), settings, problems);
    if (!problems.isEmpty()) {
      throw new BackendException(String.join(" ", problems));
    }
    administrator =
        new ApiServer(
            () -> Access.find(checked, System::getenv, Access.SERVICE_ACCOUNT),
            loop,
            Environment.system().time(),
            Duration.ofSeconds(5));
    requireRights();
  }

  /* Without one of them, each rule would fail after a long time. */
  private void requireRights() {
    String lease = leases() + "/" + PROBE;
    byte[] object =
        """
        {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "%s"}}
        """
            .formatted(PROBE)
            .getBytes(UTF_8);
    require("create", ask("POST", leases(), object));
    require("get", ask("GET", lease, null));
    require("patch", ask("PATCH", lease, object));
    require("list", ask("GET", leases() + "?limit=1", null));
    require("watch", ask("GET", leases() + "?watch=true&timeoutSeconds=1", null));
    require("delete", ask("DELETE", lease, null));
  }

  private void require(String verb, Answer answer) {
    if (answer.status() == 403) {
      throw new BackendException(
          "The user of this kubeconfig cannot "
              + verb
              + " Lease objects in the namespace "
              + administrator.access().namespace()
              + ". For the kit, add this rule to a Role of the user: {apiGroups:"
              + " [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create,"
              + " patch, delete]}.");
    }
    // The object can remain from a run that was killed.
    if (answer.status() >= 400 && answer.status() != 409) {
      throw answer.toException(administrator.access());
    }
  }

  private String leases() {
    return "/apis/coordination.k8s.io/v1/namespaces/"
        + administrator.access().namespace()
        + "/leases";
  }

  @Override
  public ElectionProvider provider() {
    return provider;
  }

  /* Versions begin at a time of the API server, and count from there. */
  @Override
  public boolean hasHybridClock() {
    return true;
  }

  @Override
  public Map<String, String> settings(String node) {
    return settings;
  }

  @Override
  public Map<String, String> unusableSettings() {
    return Map.of("kubeconfig", "/no/such/file", "context", "missing");
  }

  @Override
  public Map<String, String> about() {
    return Map.of(
        "server",
        "Kubernetes " + ask("GET", "/version", null).body().path("gitVersion").asString());
  }

  /* For a cluster that is far away. */
  @Override
  public Duration lease() {
    return Duration.ofSeconds(5);
  }

  @Override
  public Duration eventually() {
    return Duration.ofSeconds(20);
  }

  @Override
  public int rulesAtOnce() {
    return 8;
  }

  @Override
  public Set<Fault> faults() {
    return Set.of(Fault.DELETE_RECORD);
  }

  @Override
  public void deleteRecord(String namespace, RecordKey key) {
    Answer answer = ask("DELETE", leases() + "/" + LeaseObject.name(namespace + "/" + key), null);
    if (answer.status() != 200) {
      throw answer.toException(administrator.access());
    }
  }

  private Answer ask(String method, String path, byte @Nullable [] body) {
    long deadline = Environment.system().time().nanoTime() + Duration.ofSeconds(30).toNanos();
    return administrator.send(method, path, body, deadline).join();
  }

  @Override
  public void close() {
    administrator.close();
    loop.close();
  }
}
