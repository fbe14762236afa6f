package io.primacy.election.kubernetes.internal.config;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.Settings;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The API server's address and this process's credentials.
 *
 * <p>The search differs from that of {@code kubectl} in a few cases, which {@code
 * docs/internals/stores.md} lists. They must not change: an updated node would use a different
 * cluster or namespace from its peers, and both would lead.
 *
 * @param route how the server is reached
 * @param namespace the Kubernetes namespace that contains the objects
 * @param headers added to each request
 * @param warnings about parts of the configuration that may not do what the user meant
 */
public record Access(
    Route route,
    String namespace,
    KubernetesTls tls,
    Credentials credentials,
    List<Map.Entry<String, String>> headers,
    List<String> warnings) {

  /** Where Kubernetes mounts the service account's files in each container. */
  public static final Path SERVICE_ACCOUNT =
      Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  private static final String HOST_VARIABLE = "KUBERNETES_SERVICE_HOST";

  /** Returns the server's address, without a trailing slash. */
  public URI server() {
    return route.server();
  }

  /**
   * Takes over what the files say now, except for the route and the namespace. Unchanged
   * credentials are kept, because they may hold a login.
   */
  public Access renewedBy(Access reloaded) {
    Credentials renewed =
        credentials.isSameAs(reloaded.credentials) ? credentials : reloaded.credentials;
    return new Access(route, namespace, reloaded.tls, renewed, reloaded.headers, reloaded.warnings);
  }

  /**
   * Finds the API server. Tries the setting {@code kubeconfig}, the KUBECONFIG variable, the pod's
   * service account and ~/.kube/config, in that order.
   *
   * @param variables the environment variables
   * @param serviceAccountDir the directory that contains the pod's token
   * @throws BackendException if none is found, or a file cannot be used
   */
  public static Access find(
      Settings settings, Function<String, @Nullable String> variables, Path serviceAccountDir) {
    return new Finder(settings, variables, serviceAccountDir).find();
  }

  /** Omits secrets. */
  @Override
  public String toString() {
    return route + ", namespace " + namespace;
  }

  private record Finder(
      Settings settings, Function<String, @Nullable String> variables, Path serviceAccountDir) {

    Access find() {
      Optional<String> configured = settings.find(KubernetesSettings.KUBECONFIG);
      if (configured.isPresent()) {
        return fromKubeconfig(new Kubeconfig(files(configured.get())));
      }
      boolean isPod =
          settings.find(KubernetesSettings.CONTEXT).isEmpty()
              && Files.isReadable(serviceAccountDir.resolve("token"));
      Optional<String> listed = variable("KUBECONFIG");
      if (listed.isPresent()) {
        List<Path> files = files(listed.get());
        if (isPod && variable(HOST_VARIABLE).isPresent() && selectsNoContext(files)) {
          return fromServiceAccount(
              List.of(
                  "KUBECONFIG ("
                      + listed.get()
                      + ") selects no context, so the service account of this pod is used, as"
                      + " kubectl does. Correct the variable, or remove it."));
        }
        return fromKubeconfig(new Kubeconfig(files));
      }
      Path file = Path.of(variable("HOME").orElse(""), ".kube", "config");
      if (variable("HOME").isEmpty() && !Files.exists(file)) {
        file = Path.of(System.getProperty("user.home"), ".kube", "config");
      }
      // Setting KUBERNETES_SERVICE_HOST to "" is the usual way to make kubectl ignore the pod.
      if (isPod && !("".equals(variables.apply(HOST_VARIABLE)) && Files.exists(file))) {
        return fromServiceAccount(List.of());
      }
      if (!Files.exists(file)) {
        throw new BackendException(
            "No Kubernetes cluster was found: there is neither a service account in "
                + serviceAccountDir
                + " nor the file "
                + file
                + ". Run this in a pod, or set primacy.election.kubernetes.kubeconfig.");
      }
      return fromKubeconfig(new Kubeconfig(List.of(file)));
    }

    private Optional<String> variable(String name) {
      return Optional.ofNullable(variables.apply(name)).filter(value -> !value.isBlank());
    }

    private static List<Path> files(String names) {
      return Stream.of(names.split(File.pathSeparator, -1))
          .filter(file -> !file.isBlank())
          .map(Path::of)
          .toList();
    }

    private static boolean selectsNoContext(List<Path> files) {
      return files.stream().allMatch(Files::notExists)
          || new Kubeconfig(files).currentContext().isEmpty();
    }

    private Access fromKubeconfig(Kubeconfig files) {
      KubeContext context = files.context(settings.find(KubernetesSettings.CONTEXT));
      Optional<String> namespace = settings.find(KubernetesSettings.NAMESPACE);
      if (namespace.isEmpty() && context.isNamespaceMerged()) {
        throw new BackendException(
            ("The kubeconfig %s gives the namespace '%s' only by a merge key (<<). Nodes of preview 14"
                    + " may use 'default' instead, and would lead beside this one. Set"
                    + " primacy.election.kubernetes.namespace to the one in use.")
                .formatted(context.files(), context.namespace()));
      }
      return new Access(
          withProxy(context.route()),
          namespace.orElse(context.namespace()),
          context.tls(),
          context.credentials(),
          context.headers(),
          /* warnings= */ List.of());
    }

    private Access fromServiceAccount(List<String> warnings) {
      // Some pods clear the environment before they start their program.
      String host = variable(HOST_VARIABLE).orElse("kubernetes.default.svc");
      Route route =
          podRoute(host, variable("KUBERNETES_SERVICE_PORT").orElse("443"))
              .orElseThrow(() ->
                  new BackendException(
                      HOST_VARIABLE
                          + " and KUBERNETES_SERVICE_PORT are not a host and a port. Correct them."));
      return new Access(
          withProxy(route),
          settings.find(KubernetesSettings.NAMESPACE).orElseGet(this::podNamespace),
          new KubernetesTls(accountFile("ca.crt"), "", ""),
          new TokenFile(serviceAccountDir.resolve("token"), ""),
          List.of(),
          warnings);
    }

    private static Optional<Route> podRoute(String host, String port) {
      try {
        String name = host.contains(":") ? "[" + host + "]" : host;
        return Optional.of(URI.create("https://" + name + ":" + port))
            .filter(server -> server.getHost() != null && server.getPort() <= 0xffff)
            .map(Route::to);
      } catch (IllegalArgumentException _) {
        return Optional.empty();
      }
    }

    private String podNamespace() {
      String mounted = accountFile("namespace");
      return mounted.isEmpty() ? variable("POD_NAMESPACE").orElse("default") : mounted;
    }

    /*
     * A missing file reads as empty, because a projected volume may contain only the token.
     */
    private String accountFile(String name) {
      Path file = serviceAccountDir.resolve(name);
      try {
        return Files.notExists(file) ? "" : Credentials.readText(file);
      } catch (IOException e) {
        throw new BackendException(
            "The service account of this pod cannot be read ("
                + e
                + "). Check the volumes that are mounted at "
                + serviceAccountDir
                + ".",
            e);
      }
    }

    /* A proxy-url in the kubeconfig takes precedence over HTTPS_PROXY. */
    private Route withProxy(Route route) {
      return route.proxy().isPresent()
          ? route
          : ProxyVariables.proxyFor(route, variables).map(route::through).orElse(route);
    }
  }
}
