package io.primacy.election.node.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.node.console.Json;
import java.nio.ByteBuffer;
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
   * @param bytes the body, which all connections that get this response share
   * @param headers headers in addition to those that the server always sets
   */
  record Response(int status, String contentType, ByteBuffer bytes, Map<String, String> headers) {

    static final int OK = 200;
    static final int BAD_REQUEST = 400;
    static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    static final int MISDIRECTED = 421;
    static final int UNAVAILABLE = 503;

    Response(int status, String contentType, String body, Map<String, String> headers) {
      this(status, contentType, ByteBuffer.wrap(body.getBytes(UTF_8)), headers);
    }

    Response(int status, String contentType, String body) {
      this(status, contentType, body, Map.of());
    }

    /** Returns a view of the body with a position of its own. */
    @Override
    public ByteBuffer bytes() {
      return bytes.duplicate();
    }

    String body() {
      return UTF_8.decode(bytes()).toString();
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
