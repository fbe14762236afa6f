package io.primacy.election.node.exec;

import io.primacy.election.service.health.CheckConfig;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.HealthCheck.Result;
import io.primacy.election.service.health.NamedCheck;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Set;

/**
 * Creates the liveness check that {@code primacy.exec.alive} configures: an HTTP request or a
 * script. Both differ from the ordinary health checks of these types, so that checking cannot harm
 * a healthy program.
 */
final class AliveChecks {

  private static final int MAX_BODY_BYTES = 1 << 20;

  /** Thrown if the check itself could not start, which says nothing about the program. */
  static final class NotRunException extends Exception {
    private static final long serialVersionUID = 1L;

    NotRunException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private AliveChecks() {}

  static NamedCheck open(CheckConfig config) {
    HealthCheck check =
        config.type().name().equals("http")
            ? http((URI) setting(config, "url"), (Set<?>) setting(config, "status"))
            : script(config.open().check());
    return new NamedCheck(config.name(), config.elections(), config.schedule(), check);
  }

  private static Object setting(CheckConfig config, String name) {
    return config
        .settings()
        .get(
            config.type().settings().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow());
  }

  private static HealthCheck script(HealthCheck script) {
    return timeout -> {
      try {
        return script.check(timeout);
      } catch (IOException e) {
        throw new NotRunException(e);
      }
    };
  }

  private static HealthCheck http(URI url, Set<?> expected) {
    return timeout -> {
      int status = get(url, timeout);
      String detail = url.getAuthority() + " answered " + status;
      return expected.contains(status)
          ? Result.healthy(detail)
          : Result.unhealthy(detail + " to GET, expected " + expected);
    };
  }

  /*
   * Sends a GET request and returns the status. This avoids the ordinary health check's HttpClient,
   * which cannot close its connection. An open connection would occupy a single-threaded server
   * forever, and keep other servers from shutting down.
   */
  private static int get(URI url, Duration timeout) throws IOException {
    HttpURLConnection request = (HttpURLConnection) url.toURL().openConnection();
    try {
      int millis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
      request.setConnectTimeout(millis);
      request.setReadTimeout(millis);
      request.setInstanceFollowRedirects(false);
      request.setRequestProperty("Connection", "close");
      request.setRequestProperty("Accept", "*/*");
      int status = request.getResponseCode();
      // The body is read so that the program does not get a broken pipe. The stream is left for
      // disconnect() to close, because close() could keep the connection open for reuse.
      InputStream body =
          status < HttpURLConnection.HTTP_BAD_REQUEST
              ? request.getInputStream()
              : request.getErrorStream();
      if (body != null) {
        body.readNBytes(MAX_BODY_BYTES);
      }
      return status;
    } finally {
      request.disconnect();
    }
  }
}
