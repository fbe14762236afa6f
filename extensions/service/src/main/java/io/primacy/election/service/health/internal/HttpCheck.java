package io.primacy.election.service.health.internal;

import io.primacy.election.internal.admin.Durations;
import io.primacy.election.internal.stores.JvmProxy;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks that a GET request returns an expected status. Does not follow redirects.
 *
 * <p>Each request asks the server to close the connection, because one that stayed open would
 * occupy a single-threaded server, and keep other servers from shutting down. That rules out {@code
 * HttpClient}, which cannot send {@code Connection: close} and needs threads of its own.
 */
final class HttpCheck implements DescribedCheck {

  private static final int MAX_BODY_BYTES = 1 << 20;

  private static final Setting<URI> URL =
      Setting.of(
              "url",
              "the URL to request",
              // java.net.URI rejects host names with an underscore.
              "write http://host:port/path or https://..., without '_' in the name of the host",
              HttpCheck::parseUrl)
          .secret(); // May hold a token.

  private static final Setting<Set<Integer>> STATUS =
      Setting.of(
              "status",
              "the status codes that count as healthy",
              "write codes from 100 to 599, separated by commas",
              HttpCheck::parseCodes)
          .withDefault(Set.of(200));

  static final CheckConfig.Type TYPE =
      new CheckConfig.Type(
          "http",
          List.of(URL, STATUS),
          Schedule.DEFAULT,
          settings -> new HttpCheck(settings.get(URL), settings.get(STATUS)));

  private final URI url;
  private final Set<Integer> expected;

  HttpCheck(URI url, Set<Integer> expected) {
    this.url = url;
    this.expected = expected;
  }

  @Override
  public List<String> servers() {
    return List.of(url.getScheme() + "://" + url.getAuthority());
  }

  @Override
  public HealthCheck.Result check(Duration timeout) throws IOException {
    int status = get(Durations.capped(timeout));
    String answer = url.getAuthority() + " answered " + status;
    return expected.contains(status)
        ? HealthCheck.Result.healthy(answer)
        : HealthCheck.Result.unhealthy(answer + " to GET, expected " + formatCodes(expected));
  }

  private int get(Duration timeout) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    HttpURLConnection request =
        (HttpURLConnection) URI.create(url.toASCIIString()).toURL().openConnection();
    try {
      int millis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
      request.setConnectTimeout(millis);
      request.setReadTimeout(millis);
      request.setInstanceFollowRedirects(false);
      request.setUseCaches(false);
      request.setRequestProperty("Connection", "close");
      request.setRequestProperty("Accept", "*/*");
      int status = request.getResponseCode();
      // The body is read so that the server does not get a broken pipe. The stream is left for
      // disconnect() to close, because close() could keep the connection open for reuse.
      InputStream body =
          status < HttpURLConnection.HTTP_BAD_REQUEST
              ? request.getInputStream()
              : request.getErrorStream();
      if (body != null) {
        discard(body, deadline);
      }
      return status;
    } finally {
      request.disconnect();
    }
  }

  private static void discard(InputStream body, long deadline) throws IOException {
    byte[] buffer = new byte[8192];
    for (int total = 0, count = 0; count >= 0 && total < MAX_BODY_BYTES; total += count) {
      if (System.nanoTime() - deadline > 0) {
        throw new SocketTimeoutException("the answer did not end in time");
      }
      count = body.read(buffer);
    }
  }

  /* Omits the path and the query, which can contain a token. */
  @Override
  public String describeAttempt() {
    return "GET "
        + url.getScheme()
        + "://"
        + url.getAuthority()
        + JvmProxy.describe(url.toString());
  }

  private static String formatCodes(Set<Integer> codes) {
    return new TreeSet<>(codes).stream().map(String::valueOf).collect(Collectors.joining(" or "));
  }

  private static URI parseUrl(String text) {
    URI url = URI.create(text);
    boolean http = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
    if (!http || url.getHost() == null || url.getUserInfo() != null) {
      throw new IllegalArgumentException();
    }
    return url;
  }

  private static Set<Integer> parseCodes(String text) {
    Set<Integer> codes = new TreeSet<>();
    for (String code : text.split(",", -1)) {
      int number = Integer.parseInt(code.strip());
      if (number < 100 || number > 599) {
        throw new IllegalArgumentException();
      }
      codes.add(number);
    }
    return codes;
  }
}
