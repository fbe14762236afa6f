package io.primacy.election.kubernetes.internal.client;

import io.primacy.election.internal.text.Excerpt;
import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.kubernetes.internal.config.Access;
import io.primacy.election.spi.BackendException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * A response from the API server. The status code is trusted only together with a Kubernetes JSON
 * body, because a proxy in front of the server can use the same codes with a different meaning.
 *
 * @param body a missing node if the body is not JSON
 * @param retryAfter how long the server asks clients to back off
 */
public record Answer(int status, JsonNode body, Duration retryAfter, String dateHeader) {

  private static final String LEASE_RBAC_RULE =
      "{apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, list, watch, create,"
          + " patch]}";

  /*
   * The limit is generous, because the cause, such as a missing Role, can be at the end of the
   * server's message.
   */
  private static final int MAX_MESSAGE_LENGTH = 600;

  /** What an answer means for a request about one object. */
  public enum Kind {
    /** The body contains the object. */
    DONE,
    /** There is no such object. */
    MISSING,
    /** The object has a different version, or already exists. */
    CONFLICT,
    /** An operator must change something. The request had no effect. */
    REFUSED,
    /** The server is overloaded and has not started to execute the request. */
    BUSY,
    /** The request may have taken effect, or may still do so. */
    UNKNOWN
  }

  static Answer of(int status, byte[] body, String retryAfter, String dateHeader) {
    JsonNode json;
    try {
      json = Json.MAPPER.readTree(body);
    } catch (JacksonException _) {
      json = MissingNode.getInstance();
    }
    Duration pause =
        retryAfter.matches("\\d{1,6}")
            ? Duration.ofSeconds(Long.parseLong(retryAfter))
            : Duration.ZERO;
    return new Answer(status, json == null ? MissingNode.getInstance() : json, pause, dateHeader);
  }

  /** Returns the server's time from the Date header, in whole seconds. */
  public Optional<Instant> date() {
    try {
      return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(dateHeader, Instant::from));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  /**
   * Classifies this response.
   *
   * @param isCreation whether the request creates the object. If so, a missing namespace is
   *     reported as not found, and a quota problem can be reported as a conflict
   */
  public Kind classify(boolean isCreation) {
    String reason = body.path("reason").asString("");
    return switch (status) {
      case 200, 201 -> body.has("metadata") ? Kind.DONE : Kind.UNKNOWN;
      case 404 ->
          // A 404 that names no object means a wrong URL, not a missing object.
          !reason.equals("NotFound") || !body.path("details").has("name")
              ? Kind.REFUSED
              : isCreation ? Kind.REFUSED : Kind.MISSING;
      case 409 ->
          reason.equals(isCreation ? "AlreadyExists" : "Conflict") ? Kind.CONFLICT : Kind.UNKNOWN;
      case 400, 401, 403, 405, 413, 415, 422 -> Kind.REFUSED;
      case 429 -> Kind.BUSY;
      default -> Kind.UNKNOWN;
    };
  }

  /** Returns an exception that explains this unusable response, and suggests a remedy. */
  public BackendException toException(Access access) {
    return toException(access, "Primacy's Lease objects", LEASE_RBAC_RULE);
  }

  /** Like {@link #toException(Access)}, for a request about the leader's EndpointSlice. */
  public BackendException toEndpointSliceException(Access access, String name) {
    return toException(
        access,
        "this EndpointSlice",
        "{apiGroups: [discovery.k8s.io], resources: [endpointslices], resourceNames: ["
            + name
            + "], verbs: [get, patch]}");
  }

  private BackendException toException(Access access, String objects, String rule) {
    // Drop the long object name at the start, which says nothing about the cause.
    String serverMessage = body.path("message").asString("").replaceFirst(".* is forbidden: ", "");
    String printable = serverMessage.replaceAll("\\p{C}", "?");
    String message =
        "Kubernetes at "
            + access.server()
            + " answered "
            + status
            + (serverMessage.isEmpty()
                ? ""
                : " ("
                    + (printable.length() > MAX_MESSAGE_LENGTH ? Excerpt.of(printable) : printable)
                    + ")")
            + ". "
            + remedy(access.namespace(), serverMessage, objects, rule);
    return classify(/* isCreation= */ false) == Kind.REFUSED
            || classify(/* isCreation= */ true) == Kind.REFUSED
        ? BackendException.refused(message)
        : new BackendException(message);
  }

  /** Returns whether this response says that the namespace does not exist. */
  public boolean isMissingNamespace() {
    return status == 404 && body.path("details").path("kind").asString("").equals("namespaces");
  }

  private String remedy(String namespace, String serverMessage, String objects, String rule) {
    // Admission control reuses the status codes for missing permissions and invalid objects.
    if (serverMessage.contains("ValidatingAdmissionPolicy")
        || serverMessage.contains("admission webhook")) {
      return "Ask an administrator to exempt " + objects + " from the admission policies.";
    }
    if (status == 403
        && serverMessage.matches("(?s)(exceeded|failed|status unknown for) quota.*")) {
      return "Check the quotas of the namespace " + namespace + ".";
    }
    if (status == 403 && serverMessage.contains("because it is being terminated")) {
      return "Use another namespace, or create it again when it is gone.";
    }
    return switch (status) {
      case 401 -> "Check the token or the certificate of this process.";
      case 403 ->
          "Add this rule to the Role of this process in the namespace " + namespace + ": " + rule;
      case 404 ->
          "Check that the namespace "
              + namespace
              + " exists and that the server's address is correct.";
      case 409 -> "Check the quotas of the namespace " + namespace + ".";
      case 429 ->
          "The server is overloaded: see docs/stores/kubernetes.md for its priority levels.";
      case 504 -> "etcd did not answer the server in time. Check its disks.";
      default ->
          status >= 500 ? "See the API server's log." : "Check that it is a Kubernetes API server.";
    };
  }
}
