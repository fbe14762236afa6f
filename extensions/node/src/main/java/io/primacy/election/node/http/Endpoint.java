package io.primacy.election.node.http;

import io.primacy.election.node.console.Json;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * Handles the HTTP requests for one path. It runs on a thread of the server, so it must respond
 * from memory, without waiting for the store.
 */
@FunctionalInterface
interface Endpoint {

  Response respond(Request request);

  /**
   * A request to an endpoint.
   *
   * @param election the requested election, if the request names one
   * @param accept the {@code Accept} header; may be empty
   */
  record Request(Optional<String> election, String accept) {}

  /**
   * A status and a body. HEAD and OPTIONS return no body.
   *
   * @param headers headers in addition to those that the server always sets
   */
  record Response(int status, String contentType, String body, Map<String, String> headers) {

    static final int OK = 200;
    static final int BAD_REQUEST = 400;
    static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    static final int MISDIRECTED = 421;
    static final int UNAVAILABLE = 503;

    Response(int status, String contentType, String body) {
      this(status, contentType, body, Map.of());
    }

    static Response json(int status, ObjectNode object) {
      return new Response(status, "application/json", Json.toLine(object) + "\n");
    }

    static Response yesOrNo(boolean yes, ObjectNode object) {
      return json(yes ? OK : UNAVAILABLE, object);
    }

    static Response problem(int status, String message) {
      return json(status, Json.object().put("problem", message));
    }
  }
}
