package io.primacy.election.node.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;

/**
 * The static HTML page that displays {@code /cluster}. Its Content Security Policy allows only its
 * own style and script, so a browser would not run injected HTML.
 */
final class StatusPage {

  private StatusPage() {}

  /** Loads the page from the class path, and returns it as a response with its security headers. */
  static Endpoint.Response load() {
    String page = read();
    String policy =
        "default-src 'none'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none';"
            + " frame-ancestors 'none'; style-src '"
            + hash(page, "style")
            + "'; script-src '"
            + hash(page, "script")
            + "'";
    return new Endpoint.Response(
        Endpoint.Response.OK,
        "text/html; charset=utf-8",
        page,
        Map.of("Content-Security-Policy", policy, "Referrer-Policy", "no-referrer"));
  }

  private static String read() {
    try (InputStream page = StatusPage.class.getResourceAsStream("status-page.html")) {
      return new String(Objects.requireNonNull(page).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the hash by which the policy allows the page's inline style or script. */
  private static String hash(String page, String element) {
    int begin = page.indexOf("<" + element + ">") + element.length() + 2;
    String content = page.substring(begin, page.indexOf("</" + element + ">"));
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(content.getBytes(StandardCharsets.UTF_8));
      return "sha256-" + Base64.getEncoder().encodeToString(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JVM has SHA-256.", e);
    }
  }
}
