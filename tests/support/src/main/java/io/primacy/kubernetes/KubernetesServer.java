package io.primacy.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.testing.Await;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.awaitility.core.ConditionFactory;

/**
 * A kube-apiserver and its etcd, on 127.0.0.1, without controllers and kubelets. {@code
 * .ci/kubernetes-server} installs the programs. The namespace {@code default} contains the objects
 * of examples/kubernetes/rights.yaml. Thread-safe.
 */
public final class KubernetesServer {

  /** Why a test is skipped if {@link #isInstalled} is false. */
  public static final String MISSING = "the API server is not installed: run .ci/kubernetes-server";

  private static final String ADMINISTRATOR = "secret-of-the-tests"; // The token.
  private static final String ACCOUNT = "system:serviceaccount:default:payments";
  private static final String NAMESPACE = "/api/v1/namespaces/default";
  private static final String LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
  private static final List<String> VERBS =
      List.of("get", "list", "watch", "create", "patch", "delete");

  private static final Duration LIMIT = Duration.ofMinutes(1); // The machine can be busy.
  private static final Duration POLL = Duration.ofMillis(20);

  private static final Path PROGRAMS =
      Path.of(
              Optional.ofNullable(System.getenv("PRIMACY_KUBERNETES_SERVER"))
                  .filter(folder -> !folder.isEmpty())
                  .orElse(System.getProperty("user.home") + "/.cache/primacy/kubernetes/bin"))
          .toAbsolutePath();

  private final Path directory;
  private final int port;
  private final int etcd;
  private final int peers;
  private final HttpClient client;
  private boolean hasRights; // Guarded by this.

  /**
   * Writes the files that the server needs.
   *
   * @param directory receives the data, and the file {@code kubeconfig} of an administrator
   * @param port for HTTPS
   * @param etcd the port of etcd
   * @param peers another port, which etcd needs
   */
  public KubernetesServer(Path directory, int port, int etcd, int peers)
      throws IOException, InterruptedException {
    this.directory = directory.toAbsolutePath();
    this.port = port;
    this.etcd = etcd;
    this.peers = peers;
    Files.writeString(file("tokens.csv"), ADMINISTRATOR + ",primacy,0,system:masters\n");
    shell(
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test"
            + " -days 30 -keyout tls.key -out ca.crt -addext subjectAltName=IP:127.0.0.1");
    Files.writeString(file("kubeconfig"), kubeconfig(address(), "token: " + ADMINISTRATOR));
    SSLContext tls = trusting(file("ca.crt"));
    this.client =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build();
  }

  private static SSLContext trusting(Path certificate) throws IOException {
    try (InputStream in = Files.newInputStream(certificate)) {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      trusted.setCertificateEntry(
          "server", CertificateFactory.getInstance("X.509").generateCertificate(in));
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  /** Whether the programs are there. */
  public static boolean isInstalled() {
    return Stream.of("kube-apiserver", "kubectl", "etcd")
        .map(PROGRAMS::resolve)
        .allMatch(Files::isExecutable);
  }

  /** The versions of the programs, for reports. */
  public String version() throws IOException, InterruptedException {
    return "kube-apiserver "
        + shell("kube-apiserver --version").replaceFirst("^Kubernetes v", "")
        + ", etcd "
        + shell("etcd --version").replaceFirst("(?s)^etcd Version: (\\S+).*", "$1");
  }

  /** Contains the files of the server. */
  public Path directory() {
    return directory;
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  /** The data of etcd. */
  public Path data() {
    return file("etcd");
  }

  /** The port for HTTPS. */
  public int port() {
    return port;
  }

  /** The URL of the server. */
  public String address() {
    return "https://127.0.0.1:" + port;
  }

  /**
   * The text of a kubeconfig with the rights of a node: those of the service account {@code
   * payments}. Its token is in the file {@code token}, as soon as the server is ready.
   *
   * @param address of the server, or of a proxy in front of it
   */
  public String kubeconfig(String address) {
    return kubeconfig(address, "tokenFile: \"" + file("token") + "\"");
  }

  private String kubeconfig(String address, String user) {
    return """
    apiVersion: v1
    kind: Config
    current-context: test
    contexts: [{name: test, context: {cluster: test, user: test}}]
    clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
    users: [{name: test, user: {%s}}]
    """
        .formatted(address, file("ca.crt"), user);
  }

  /**
   * The command that runs etcd and the server in the foreground.
   *
   * @param options more options of the server
   */
  public List<String> command(String... options) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "sh",
                "-c",
                // The short times of etcd and fewer garbage collections only shorten the start.
                """
                programs=$1 data=$2 client=$3 peer=$4
                shift 4
                setpriv --pdeathsig=KILL "$programs/etcd" --data-dir="$data" --listen-client-urls="$client" \\
                  --advertise-client-urls="$client" --listen-peer-urls="$peer" \\
                  --initial-advertise-peer-urls="$peer" --initial-cluster="default=$peer" \\
                  --heartbeat-interval=10 --election-timeout=100 &
                GOGC=400 exec "$programs/kube-apiserver" --etcd-servers="$client" "$@"
                """,
                "server",
                PROGRAMS.toString(),
                data().toString(),
                "http://127.0.0.1:" + etcd,
                "http://127.0.0.1:" + peers,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none", // It refuses an address on loopback.
                "--service-cluster-ip-range=127.1.0.0/24",
                "--secure-port=" + port,
                "--tls-cert-file=" + file("ca.crt"),
                "--tls-private-key-file=" + file("tls.key"),
                "--token-auth-file=" + file("tokens.csv"),
                "--authorization-mode=RBAC",
                "--service-account-issuer=" + address(),
                "--service-account-key-file=" + file("ca.crt"),
                "--service-account-signing-key-file=" + file("tls.key")));
    command.addAll(List.of(options));
    return command;
  }

  /**
   * Whether nodes can use the server. Applies rights.yaml after the first start.
   *
   * @throws IllegalStateException if the server refuses that file
   */
  public synchronized boolean isReady() throws InterruptedException {
    try {
      if (request("GET", "/readyz", "").statusCode() != 200
          || request("GET", NAMESPACE, "").statusCode() != 200) {
        return false;
      }
    } catch (IOException _) {
      return false;
    }
    if (!hasRights) {
      try (InputStream rights = KubernetesServer.class.getResourceAsStream("rights.yaml");
          OutputStream copy = Files.newOutputStream(file("rights.yaml"))) {
        Objects.requireNonNull(rights).transferTo(copy);
        shell("kubectl apply -f rights.yaml");
        Files.writeString(file("token"), token("first"));
        await("the rights of a node").until(() -> isAllowed("get"));
      } catch (IOException e) {
        throw new IllegalStateException("The rights of a node cannot be set up", e);
      }
      hasRights = true;
    }
    return true;
  }

  /**
   * Runs commands in {@link #directory}, where {@code kubectl} is that of an administrator.
   *
   * @return their output
   * @throws IOException if the exit code is not 0; the message contains the output
   */
  public String shell(String commands) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-ec", commands)
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().put("PATH", PROGRAMS + File.pathSeparator + System.getenv("PATH"));
    builder.environment().put("KUBECONFIG", file("kubeconfig").toString());
    builder.environment().put("KUBECACHEDIR", file("cache").toString());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    if (process.waitFor() != 0) {
      throw new IOException(commands + " failed: " + output);
    }
    return output;
  }

  /** Sends a request as an administrator. */
  public HttpResponse<String> request(String method, String path, String body)
      throws IOException, InterruptedException {
    return client.send(
        HttpRequest.newBuilder(URI.create(address() + path))
            .timeout(Duration.ofSeconds(10))
            .header("Authorization", "Bearer " + ADMINISTRATOR)
            .header(
                "Content-Type",
                method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
            .method(method, BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }

  /** Like {@link #request}, but it must succeed. Returns the body of the answer. */
  public String require(String method, String path, String body)
      throws IOException, InterruptedException {
    return successful(request(method, path, body));
  }

  private static String successful(HttpResponse<String> answer) throws IOException {
    if (answer.statusCode() / 100 != 2) {
      throw new IOException(answer.uri() + " answered " + answer.body());
    }
    return answer.body();
  }

  /** Deletes a Lease. */
  public void delete(String lease) throws IOException, InterruptedException {
    require("DELETE", LEASES + "/" + lease, "");
  }

  /** Creates the object of a pod, and returns a token for it, as its kubelet would obtain it. */
  public String token(String pod) throws IOException, InterruptedException {
    require(
        "POST",
        NAMESPACE + "/pods",
        """
        {"metadata": {"name": "%s"}, "spec": {"serviceAccountName": "payments",
         "containers": [{"name": "payments", "image": "payments"}]}}
        """
            .formatted(pod));
    return require(
            "POST",
            NAMESPACE + "/serviceaccounts/payments/token",
            """
            {"spec": {"expirationSeconds": 2592000,
             "boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": "%s"}}}
            """
                .formatted(pod))
        .replaceFirst("(?s).*\"token\": ?\"([^\"]+)\".*", "$1");
  }

  /**
   * Ends the validity of the {@link #token} of a pod. The server remembers valid tokens for ten
   * seconds, unless it is restarted.
   */
  public void revoke(String pod) throws IOException, InterruptedException {
    require("DELETE", NAMESPACE + "/pods/" + pod, "");
  }

  /** Replaces the verbs in the Role of the nodes, and waits until exactly these are allowed. */
  public void allow(List<String> verbs) throws IOException, InterruptedException {
    require(
        "PATCH",
        "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles/primacy-node",
        """
        {"rules": [{"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": ["%s"]}]}
        """
            .formatted(String.join("\", \"", verbs)));
    awaitAllowed(verbs);
  }

  /** Waits until the nodes have exactly these verbs: a change of rights takes a moment. */
  public void awaitAllowed(List<String> verbs) throws IOException, InterruptedException {
    for (String verb : VERBS) {
      await("the verbs " + verbs).until(() -> isAllowed(verb) == verbs.contains(verb));
    }
  }

  private boolean isAllowed(String verb) throws IOException, InterruptedException {
    return require(
            "POST",
            "/apis/authorization.k8s.io/v1/subjectaccessreviews",
            """
            {"spec": {"user": "%s", "resourceAttributes": {"namespace": "default",
             "group": "coordination.k8s.io", "resource": "leases", "verb": "%s"}}}
            """
                .formatted(ACCOUNT, verb))
        .matches("(?s).*\"allowed\": ?true.*");
  }

  /**
   * Lets an admission policy refuse all writes of Lease objects with a label, and waits for its
   * effect.
   *
   * @return ends the policy, and also waits
   */
  public AutoCloseable refuseWrites(String label, String value)
      throws IOException, InterruptedException {
    String policies = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies";
    String bindings = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings";
    String name = "read-only-" + Integer.toHexString(value.hashCode());
    String labels = "{\"%s\": \"%s\"}".formatted(label, value);
    require(
        "POST",
        policies,
        """
        {"metadata": {"name": "%s"}, "spec": {
         "matchConstraints": {"objectSelector": {"matchLabels": %s}, "resourceRules": [{
          "apiGroups": ["coordination.k8s.io"], "apiVersions": ["v1"], "resources": ["leases"],
          "operations": ["CREATE", "UPDATE"]}]},
         "validations": [{"expression": "false", "message": "read-only for a test"}]}}
        """
            .formatted(name, labels));
    require(
        "POST",
        bindings,
        """
        {"metadata": {"name": "%1$s"}, "spec": {"policyName": "%1$s", "validationActions": ["Deny"]}}
        """
            .formatted(name));
    String probe = "{\"metadata\": {\"name\": \"probe\", \"labels\": " + labels + "}}";
    String trial = LEASES + "?dryRun=All";
    await("the policy").until(() -> request("POST", trial, probe).body().contains("read-only for"));
    return () -> {
      require("DELETE", bindings + "/" + name, "");
      require("DELETE", policies + "/" + name, "");
      await("the end of the policy").until(() -> request("POST", trial, probe).statusCode() == 201);
    };
  }

  private static ConditionFactory await(String change) {
    return Await.await("the API server applies " + change).atMost(LIMIT).pollInterval(POLL);
  }

  /** Lets etcd forget all versions before the present one. */
  public void compact() throws IOException, InterruptedException {
    String state = askEtcd("range", "{\"key\": \"Lw==\"}");
    String revision = state.replaceAll("(?s).*\"revision\":\"(\\d+)\".*", "$1");
    askEtcd("compaction", "{\"revision\": \"" + revision + "\", \"physical\": true}");
  }

  /** Saves a snapshot of the running etcd. */
  public void saveSnapshot() throws IOException, InterruptedException {
    shell("etcdctl --endpoints=127.0.0.1:" + etcd + " snapshot save snapshot.db");
  }

  /** Replaces the data of the stopped etcd with the snapshot. */
  public void restoreSnapshot() throws IOException, InterruptedException {
    shell(
        """
        rm -r '%1$s'
        "$(command -v etcdutl || echo etcdctl)" snapshot restore snapshot.db --data-dir='%1$s' \\
          --initial-cluster=default=%2$s --initial-advertise-peer-urls=%2$s
        """
            .formatted(data(), "http://127.0.0.1:" + peers));
  }

  private String askEtcd(String request, String body) throws IOException, InterruptedException {
    return successful(
        client.send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + etcd + "/v3/kv/" + request))
                .POST(BodyPublishers.ofString(body))
                .build(),
            BodyHandlers.ofString()));
  }
}
