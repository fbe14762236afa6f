package io.primacy.election.kubernetes.internal.leases;

import io.primacy.election.kubernetes.internal.client.Answer;
import io.primacy.election.kubernetes.internal.client.ApiServer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** Lists Primacy's records in one Kubernetes namespace. */
public final class LeaseListing {

  private static final int PAGE_SIZE = 500;

  /**
   * The page size after a failure, since the response may have been too large. This many
   * maximum-size records fit into one response; see {@code LimitedBody.MAX_BYTES}.
   */
  private static final int FALLBACK_PAGE_SIZE = 40;

  private final ApiServer api;
  private final String collection;
  private final int limit;
  private final long deadline;
  private final Set<String> found = new HashSet<>(); // Confined to the event loop.

  /**
   * @param collection the URL path of all Lease objects
   */
  public LeaseListing(ApiServer api, String collection, int limit, long deadline) {
    this.api = api;
    this.collection = collection;
    this.limit = limit;
    this.deadline = deadline;
  }

  /** Returns the paths of the records in all Primacy namespaces. */
  public CompletableFuture<Set<String>> paths() {
    return listFrom(LeaseObject.NAMESPACE_LABEL, "", object -> {})
        .thenApply(version -> Set.copyOf(found));
  }

  /**
   * Passes each record of one namespace to the receiver, and returns the cluster's resourceVersion.
   */
  CompletableFuture<Long> forEachRecord(String namespace, Consumer<JsonNode> receiver) {
    return listFrom(
        LeaseObject.NAMESPACE_LABEL + "%3D" + LeaseObject.label(namespace), "", receiver);
  }

  private CompletableFuture<Long> listFrom(
      String selector, String continueToken, Consumer<JsonNode> receiver) {
    return page(selector, continueToken, PAGE_SIZE)
        .exceptionallyCompose(_ -> page(selector, continueToken, FALLBACK_PAGE_SIZE))
        .thenCompose(answer -> {
          if (answer.classify(/* isCreation= */ false) != Answer.Kind.DONE) {
            throw answer.toException(api.access());
          }
          for (JsonNode object : answer.body().path("items")) {
            if (LeaseObject.isRecord(object)) {
              found.add(LeaseObject.path(object));
              receiver.accept(object);
            }
          }
          String next = answer.body().path("metadata").path("continue").asString("");
          return next.isEmpty() || found.size() >= limit
              ? CompletableFuture.completedFuture(LeaseObject.resourceVersion(answer.body()))
              : listFrom(selector, next, receiver);
        });
  }

  private CompletableFuture<Answer> page(String selector, String continueToken, int size) {
    String query = "?labelSelector=" + selector + "&limit=" + size;
    String rest =
        continueToken.isEmpty()
            ? ""
            : "&continue=" + URLEncoder.encode(continueToken, StandardCharsets.UTF_8);
    return api.send("GET", collection + query + rest, null, deadline);
  }
}
