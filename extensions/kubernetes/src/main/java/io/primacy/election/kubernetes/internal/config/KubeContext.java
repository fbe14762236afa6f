package io.primacy.election.kubernetes.internal.config;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.internal.stores.ShortFile;
import io.primacy.election.kubernetes.internal.IpAddress;
import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Interprets the entries of one kubeconfig context. Each method throws a {@link BackendException}
 * if they are invalid or unsupported.
 *
 * @param files the kubeconfig's file names, for error messages
 * @param isNamespaceMerged whether the namespace comes only from a merge key
 */
record KubeContext(
    String files, String namespace, Entry cluster, Entry user, boolean isNamespaceMerged) {

  /** An entry, and the directory of its file, against which its relative paths are resolved. */
  record Entry(JsonNode content, Path directory) {

    String text(String key) {
      return content.path(key).asString("");
    }

    @Override
    public String toString() {
      return "an entry in " + directory; // The content can contain secrets.
    }
  }

  Route route() {
    if (!cluster.text("insecure-skip-tls-verify").matches("(?i)|false|no|n|off")) {
      throw invalidConfig(
          "insecure-skip-tls-verify, which would let anybody on the network choose the leader."
              + " Replace it with certificate-authority, and with tls-server-name if the"
              + " certificate has another name.");
    }
    Route route = Route.to(server());
    String name = cluster.text("tls-server-name");
    if (!name.isEmpty() && route.isTls()) {
      if (!IpAddress.isLiteral(name)
          && url("https://" + name).filter(u -> name.equals(u.getHost())).isEmpty()) {
        throw invalidConfig("an invalid tls-server-name. Write a host name.");
      }
      route = new Route(route.server(), Optional.empty(), Optional.of(name));
    }
    if (cluster.text("proxy-url").isEmpty()) {
      return route;
    }
    Optional<URI> proxy = Route.parseProxy(cluster.text("proxy-url"));
    if (proxy.isEmpty()) {
      throw invalidConfig(
          "an invalid proxy-url. Write http://, https:// or socks5://, then host:port.");
    }
    if (!route.isTls()) {
      throw invalidConfig("a proxy-url for a server without TLS. Write https://host:port.");
    }
    return route.through(proxy.get());
  }

  /* Returns the server's URL without user, query or trailing slash. Only loopback may use http. */
  private URI server() {
    String text = cluster.text("server").replaceFirst("[?#].*", "").replaceFirst("/+$", "");
    String[] parts = text.split("://", 2);
    String address = parts[parts.length - 1].replaceFirst("^[^/]*@", "");
    boolean isLocal =
        url("//" + address).filter(u -> IpAddress.isLoopback(u.getHost())).isPresent();
    String scheme =
        parts.length == 2
            ? parts[0].toLowerCase(Locale.ROOT)
            : isLocal && authorities().isEmpty() ? "http" : "https";
    return url(scheme + "://" + address)
        .filter(_ -> scheme.equals("https") || (scheme.equals("http") && isLocal))
        .orElseThrow(() ->
            invalidConfig(
                "the server '"
                    + text.replaceFirst("[^/]*@", "")
                    + "'. Write https://host:port; http is only allowed for this machine."));
  }

  private static Optional<URI> url(String text) {
    try {
      return Optional.of(URI.create(text))
          .filter(u -> u.getHost() != null && u.getPort() <= 0xffff);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  KubernetesTls tls() {
    String certificate = pem(user, "client-certificate");
    return new KubernetesTls(
        authorities(), certificate, certificate.isEmpty() ? "" : pem(user, "client-key"));
  }

  private String authorities() {
    return pem(cluster, "certificate-authority");
  }

  /*
   * Returns the PEM text for a key, or "" if there is none. Inline data takes precedence over a
   * file.
   */
  private String pem(Entry entry, String key) {
    String data = entry.text(key + "-data");
    String file = entry.text(key);
    if (!data.isEmpty()) {
      try {
        return new String(Base64.getDecoder().decode(data.replaceAll("\\s", "")), US_ASCII);
      } catch (IllegalArgumentException _) {
        throw invalidConfig("an invalid " + key + "-data. Correct it.");
      }
    }
    try {
      return file.isEmpty()
          ? ""
          : new String(
              ShortFile.read(entry.directory.resolve(file), Credentials.MAX_BYTES), US_ASCII);
    } catch (IOException | IllegalArgumentException e) {
      throw new BackendException(
          "The file " + file + " in the kubeconfig " + files + " cannot be read (" + e + ").", e);
    }
  }

  Credentials credentials() {
    String token = user.text("token").strip();
    JsonNode provider = user.content.path("auth-provider");
    if (!user.text("tokenFile").isEmpty()) {
      return new TokenFile(user.directory.resolve(user.text("tokenFile")), token);
    }
    if (!token.isEmpty()) {
      return Credentials.of(token);
    }
    if (!provider.isEmpty()) {
      String id = provider.path("config").path("id-token").asString("");
      if (!provider.path("name").asString("").equals("oidc") || id.isEmpty()) {
        throw invalidConfig(
            "an auth-provider without the id-token of oidc. Log in with 'kubectl get leases', or"
                + " use a login program (exec).");
      }
      return Credentials.of(id);
    }
    // Like kubectl, runs the program only if the user has no other way to log in.
    if (user.content.path("exec").isEmpty() || hasPassword() || !tls().certificate().isEmpty()) {
      return Credentials.NONE;
    }
    return new ExecPlugin(
        new ExecPlugin.Program(
            user.content.path("exec"), user.directory, clusterInfo(), ExecPlugin.TIMEOUT));
  }

  /* Returns the description of the cluster that an exec plugin gets with provideClusterInfo. */
  private JsonNode clusterInfo() {
    ObjectNode info = Json.MAPPER.createObjectNode();
    for (String key : List.of("server", "tls-server-name", "proxy-url", "disable-compression")) {
      if (!cluster.text(key).isEmpty()) {
        info.set(key, cluster.content.path(key));
      }
    }
    if (!authorities().isEmpty()) {
      info.put("certificate-authority-data", base64(authorities()));
    }
    for (JsonNode extension : cluster.content.path("extensions")) {
      if (extension.path("name").asString("").equals("client.authentication.k8s.io/exec")) {
        info.set("config", extension.get("extension"));
      }
    }
    return info;
  }

  private boolean hasPassword() {
    return !user.text("username").isEmpty();
  }

  /** Returns the headers for basic authentication and for impersonation. */
  List<Map.Entry<String, String>> headers() {
    List<Map.Entry<String, String>> headers = new ArrayList<>();
    if (!user.text("as-uid").isEmpty()) {
      headers.add(Map.entry("Impersonate-Uid", user.text("as-uid")));
    }
    for (JsonNode group : user.content.path("as-groups")) {
      headers.add(Map.entry("Impersonate-Group", group.asString("")));
    }
    for (Map.Entry<String, JsonNode> extra : user.content.path("as-user-extra").properties()) {
      String name = URLEncoder.encode(extra.getKey(), UTF_8).replace("+", "%20");
      for (JsonNode value : extra.getValue()) {
        headers.add(Map.entry("Impersonate-Extra-" + name, value.asString("")));
      }
    }
    if (!user.text("as").isEmpty()) {
      headers.add(Map.entry("Impersonate-User", user.text("as")));
    } else if (!headers.isEmpty()) {
      throw invalidConfig("as-uid, as-groups or as-user-extra without 'as'. Name the user there.");
    }
    if (!headers.stream().allMatch(header -> header.getValue().matches("[ -~]*"))) {
      throw invalidConfig("a name to impersonate that is not printable ASCII. Use another user.");
    }
    if (hasPassword()) {
      String login = user.text("username") + ":" + user.text("password");
      headers.add(Map.entry("Authorization", "Basic " + base64(login)));
    }
    return headers;
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private BackendException invalidConfig(String problem) {
    return new BackendException("The kubeconfig " + files + " contains " + problem);
  }
}
