package io.primacy.lab.cluster;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.kubernetes.KubernetesServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One Kubernetes API server with its etcd. */
public final class KubernetesStore extends SingleServerStore {

  private @Nullable KubernetesServer program;

  public KubernetesStore() {
    super("kubernetes");
  }

  @Override
  public String title() {
    return "an API server of Kubernetes";
  }

  @Override
  public Optional<String> missing() {
    return KubernetesServer.isInstalled()
        ? Optional.empty()
        : Optional.of("The Kubernetes API server is not installed. Run .ci/kubernetes-server.");
  }

  @Override
  Installation install(Path directory, int port) throws IOException, InterruptedException {
    KubernetesServer installed =
        new KubernetesServer(directory, port, FreePorts.one(), FreePorts.one());
    program = installed;
    return new Installation(installed.command(), List.of());
  }

  @Override
  boolean answers(int port) {
    try {
      return program != null && program.isReady();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  public KubernetesServer installed() {
    KubernetesServer installed = program;
    if (installed == null) {
      throw new IllegalStateException("The server is not installed");
    }
    return installed;
  }

  /** The kubeconfig of an administrator, without a proxy. */
  public Path kubeconfig() {
    return installed().directory().resolve("kubeconfig");
  }

  /** How many requests about Lease objects the server has answered. */
  public long requests() throws IOException, InterruptedException {
    HttpResponse<String> metrics = installed().request("GET", "/metrics", "");
    if (metrics.statusCode() != 200) {
      throw new IOException("The metrics of the API server are missing: " + metrics.body());
    }
    return metrics
        .body()
        .lines()
        .filter(line -> line.startsWith("apiserver_request_total{"))
        .filter(line -> line.contains("resource=\"leases\""))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  @Override
  Map<String, String> settings(String node, String address) {
    KubernetesServer installed = installed();
    Path file = installed.directory().resolve(node + ".yaml");
    try {
      Files.writeString(file, installed.kubeconfig("https://" + address));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Map.of("kubeconfig", file.toString());
  }
}
