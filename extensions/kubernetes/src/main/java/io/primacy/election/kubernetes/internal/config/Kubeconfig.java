package io.primacy.election.kubernetes.internal.config;

import io.primacy.election.internal.text.ConfigLimits;
import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.spi.BackendException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The kubeconfig files that {@code kubectl} uses to find a cluster. If there are several, the first
 * one that contains an entry wins.
 */
final class Kubeconfig {

  private record Content(JsonNode root, Path directory) {}

  private final List<Content> contents = new ArrayList<>();
  private final String fileNames;

  /**
   * Reads the files.
   *
   * @throws BackendException if they are missing or invalid
   */
  Kubeconfig(List<Path> files) {
    this.fileNames = files.size() == 1 ? files.get(0).toString() : files.toString();
    for (Path file : files) {
      // kubectl accepts missing files in a list, too.
      if (files.size() == 1 || Files.exists(file)) {
        contents.add(read(file));
      }
    }
    if (contents.isEmpty()) {
      throw new BackendException(
          "No file of the kubeconfig " + fileNames + " exists. Check the file names.");
    }
  }

  private static Content read(Path file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(ConfigLimits.MAX_BYTES + 1);
    } catch (IOException e) {
      throw new BackendException(
          "The kubeconfig " + file + " cannot be read (" + e + "). Check the file name.", e);
    }
    if (bytes.length > ConfigLimits.MAX_BYTES) {
      throw new BackendException(
          ("The kubeconfig %s %s. Use the output of 'kubectl config view --minify --flatten', which"
                  + " has only the current context.")
              .formatted(file, ConfigLimits.TOO_LARGE));
    }
    try {
      Path directory = Optional.ofNullable(file.toAbsolutePath().getParent()).orElse(file);
      return new Content(KubeYaml.parse(bytes), directory);
    } catch (IOException e) {
      throw new BackendException("The kubeconfig " + file + " " + e.getMessage() + ". Correct it.");
    }
  }

  Optional<String> currentContext() {
    return contents.stream()
        .map(each -> each.root.path("current-context").asString(""))
        .filter(name -> !name.isEmpty())
        .findFirst();
  }

  /**
   * Finds a context, its cluster and its user.
   *
   * @param named the name of a context; by default the current one
   * @throws BackendException if one of them is missing
   */
  KubeContext context(Optional<String> named) {
    String name =
        named
            .or(this::currentContext)
            .orElseThrow(() ->
                new BackendException(
                    "The kubeconfig "
                        + fileNames
                        + " has no current context. Choose one with 'kubectl config"
                        + " use-context NAME', or set primacy.election.kubernetes.context."));
    JsonNode context = entry("context", name).content();
    KubeContext.Entry cluster = entry("cluster", context.path("cluster").asString(""));
    String userName = context.path("user").asString("");
    // With plain HTTP, as behind 'kubectl proxy', the user does not matter and may be missing.
    boolean isPlainHttp = cluster.text("server").startsWith("http://");
    KubeContext.Entry user =
        userName.isEmpty() || (isPlainHttp && find("user", userName).isEmpty())
            ? new KubeContext.Entry(MissingNode.getInstance(), cluster.directory())
            : entry("user", userName);
    String namespace = context.path("namespace").asString("");
    boolean isMerged = context.has(KubeYaml.MERGED_NAMESPACE) && !namespace.matches("|default");
    return new KubeContext(
        fileNames, namespace.isEmpty() ? "default" : namespace, cluster, user, isMerged);
  }

  private Optional<KubeContext.Entry> find(String kind, String name) {
    for (Content each : contents) {
      for (JsonNode entry : each.root.path(kind + "s")) {
        if (entry.path("name").asString("").equals(name)) {
          return Optional.of(new KubeContext.Entry(entry.path(kind), each.directory));
        }
      }
    }
    return Optional.empty();
  }

  private KubeContext.Entry entry(String kind, String name) {
    return find(kind, name).orElseThrow(() -> missing(kind, name));
  }

  private BackendException missing(String kind, String name) {
    List<String> others = new ArrayList<>();
    for (Content each : contents) {
      each.root.path(kind + "s").forEach(entry -> others.add(entry.path("name").asString("")));
    }
    return new BackendException(
        "The kubeconfig %s has no %s '%s'%s. Correct the name."
            .formatted(
                fileNames,
                kind,
                name,
                others.isEmpty() ? "" : ", only " + Excerpt.of(others.toString())));
  }
}
