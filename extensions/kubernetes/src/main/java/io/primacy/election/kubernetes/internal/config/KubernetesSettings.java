package io.primacy.election.kubernetes.internal.config;

import io.primacy.election.Names;
import io.primacy.election.kubernetes.internal.IpAddress;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.StoreRecovery.Policy;
import java.util.List;
import java.util.Optional;

/**
 * The settings below {@code election.kubernetes.}. A <i>context</i> is an entry of a kubeconfig
 * file that selects a cluster, a user and a Kubernetes namespace.
 */
public final class KubernetesSettings {

  static final Setting<String> NAMESPACE =
      Setting.text(
              "namespace",
              "the namespace of Kubernetes that contains the records; by default that of the pod, or"
                  + " of the context")
          .checked(KubernetesSettings::requireNamespace)
          .optional();

  static final Setting<String> KUBECONFIG =
      Setting.text(
              "kubeconfig",
              "the file that names the API server; by default $KUBECONFIG, the service account of"
                  + " the pod, or ~/.kube/config")
          .optional();

  static final Setting<String> CONTEXT =
      Setting.text("context", "the context of the kubeconfig; by default the current one")
          .optional();

  static final Setting<String> SLICE =
      Setting.text("endpoint-slice", "the EndpointSlice that the leader points at its own pod")
          .checked(KubernetesSettings::requireObjectName)
          .optional();

  static final Setting<String> SLICE_ELECTION =
      Setting.text("endpoint-election", "the election whose leader the EndpointSlice points at")
          .checked(name -> require(Names.isValid(name), "write " + Names.FORM))
          .optional();

  static final Setting<List<String>> POD_IP =
      Setting.list("pod-ip", "the IP addresses of this pod, for the EndpointSlice")
          .checked(all ->
              require(
                  !all.isEmpty() && all.stream().allMatch(IpAddress::isLiteral),
                  "write the IP address of the pod, from the field status.podIP"))
          .optional();

  public static final List<Setting<?>> ALL =
      List.of(NAMESPACE, KUBECONFIG, CONTEXT, SLICE, SLICE_ELECTION, POD_IP, Policy.SETTING);

  /** The settings for a Service that reaches only the leader. */
  public record Endpoint(String slice, String election, List<String> addresses) {}

  private KubernetesSettings() {}

  /**
   * Returns the settings for the EndpointSlice, if one is configured.
   *
   * @throws BackendException if they are incomplete
   */
  public static Optional<Endpoint> endpoint(Settings settings) {
    List<Setting<?>> all = List.of(SLICE, SLICE_ELECTION, POD_IP);
    List<String> missing =
        all.stream()
            .filter(setting -> settings.find(setting).isEmpty())
            .map(setting -> "primacy.election.kubernetes." + setting.name())
            .toList();
    if (missing.size() == all.size()) {
      return Optional.empty();
    }
    if (!missing.isEmpty()) {
      throw new BackendException(
          "A Service for the leader also needs "
              + String.join(" and ", missing)
              + ". Set endpoint-slice, endpoint-election and pod-ip, or none of them.");
    }
    return Optional.of(
        new Endpoint(settings.get(SLICE), settings.get(SLICE_ELECTION), settings.get(POD_IP)));
  }

  private static void requireObjectName(String name) {
    require(
        name.matches("[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?"),
        "write a name as in 'kubectl get endpointslices'");
  }

  private static void require(boolean condition, String remedy) {
    if (!condition) {
      throw new IllegalArgumentException(remedy);
    }
  }

  private static void requireNamespace(String name) {
    if (!name.matches("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")) {
      throw new IllegalArgumentException(
          "write at most 63 lower-case letters, digits and hyphens, as in 'kubectl get namespaces'");
    }
  }
}
