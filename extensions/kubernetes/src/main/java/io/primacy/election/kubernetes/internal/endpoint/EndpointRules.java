package io.primacy.election.kubernetes.internal.endpoint;

import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.kubernetes.internal.leases.LeaseObject;
import io.primacy.election.kubernetes.internal.leases.RecordText.Session;
import io.primacy.election.kubernetes.internal.leases.RecordText.Term;
import io.primacy.election.spi.BackendException;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Decides how a node changes the leader's EndpointSlice. The leader writes its own address and
 * fencing token. Other nodes only remove an address whose token is outdated.
 *
 * @param election the Primacy namespace and the election name: {@code default/ledger}
 * @param addresses the IP addresses of this pod
 */
record EndpointRules(String election, List<String> addresses) {

  private static final String ELECTION = "primacy.io/election";
  private static final String TOKEN = "primacy.io/token";
  private static final String LEADER = "primacy.io/leader";

  /**
   * Returns the body of a PATCH, which succeeds only while the slice is unchanged; empty if nothing
   * has to change.
   *
   * @param leadership the current leadership, which must have been read after the slice
   * @param localSession the session of this process
   * @throws BackendException if the slice cannot be used
   */
  Optional<ObjectNode> patchFor(
      JsonNode slice, Optional<Term> leadership, Optional<Session> localSession) {
    JsonNode annotations = slice.path("metadata").path("annotations");
    requireNoOtherOwner(slice, annotations.path(ELECTION).asString(""));
    String address = address(slice);
    String sliceToken = annotations.path(TOKEN).asString("");
    boolean isCurrent =
        leadership.filter(t -> Long.toString(t.token()).equals(sliceToken)).isPresent();
    JsonNode endpoints = slice.path("endpoints");

    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    ObjectNode newAnnotations =
        patch
            .putObject("metadata")
            .put("resourceVersion", Long.toString(LeaseObject.resourceVersion(slice)))
            .putObject("annotations");
    if (leadership.isPresent() && localSession.equals(leadership.map(Term::leader))) {
      // Writing the token changes the slice even if the address is the same, so older writes fail.
      newAnnotations.put(ELECTION, election).put(TOKEN, Long.toString(leadership.get().token()));
      newAnnotations.put(LEADER, leadership.get().leader().node());
      ObjectNode endpoint = patch.putArray("endpoints").addObject();
      endpoint.putArray("addresses").add(address);
      endpoint.putObject("conditions").put("ready", true);
      return isCurrent && patch.path("endpoints").equals(endpoints)
          ? Optional.empty()
          : Optional.of(patch);
    }
    // A former leader's address can be reassigned to another pod, so stop routing requests to it.
    newAnnotations.putNull(LEADER);
    patch.putArray("endpoints");
    return isCurrent || sliceToken.isEmpty() || endpoints.isEmpty()
        ? Optional.empty()
        : Optional.of(patch);
  }

  private void requireNoOtherOwner(JsonNode slice, String owner) {
    String manager =
        slice
            .path("metadata")
            .path("labels")
            .path("endpointslice.kubernetes.io/managed-by")
            .asString("");
    if (manager.endsWith("-controller.k8s.io")) {
      throw BackendException.refused(
          "Kubernetes manages it and would undo each change. Create an EndpointSlice of your own,"
              + " for a Service without a selector.");
    }
    if (!owner.isEmpty() && !owner.equals(election)) {
      throw BackendException.refused(
          "It belongs to the election %s. Give %s a slice of its own, or remove the annotation %s."
              .formatted(Excerpt.of(owner), election, ELECTION));
    }
  }

  private String address(JsonNode slice) {
    String type = slice.path("addressType").asString("");
    return addresses.stream()
        .filter(address -> type.equals(address.contains(":") ? "IPv6" : "IPv4"))
        .findFirst()
        .orElseThrow(() ->
            BackendException.refused(
                "Its addressType is '%s', but this pod has only %s. Create it with that type."
                    .formatted(Excerpt.of(type), String.join(" and ", addresses))));
  }
}
