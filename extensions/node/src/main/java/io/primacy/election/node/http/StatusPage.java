package io.primacy.election.node.http;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The static HTML page that displays {@code /cluster}. Its Content Security Policy allows only its
 * own style and script, so a browser would not run injected HTML.
 *
 * <p>The files that the page links to are served inside it. One request thus loads the whole page,
 * and a load balancer cannot mix the files of nodes with different versions.
 */
final class StatusPage {

  private static final Pattern STYLE_SHEET =
      Pattern.compile("<link rel=\"stylesheet\" href=\"([^\"]+)\">\\s*");
  private static final Pattern SCRIPT = Pattern.compile("<script src=\"([^\"]+)\"></script>\\s*");

  private StatusPage() {}

  /** Loads the page from the class path, and returns it as a response with its security headers. */
  static Endpoint.Response load() {
    String html = read("status-page.html");
    String style = linkedFiles(html, STYLE_SHEET);
    String script = linkedFiles(html, SCRIPT);
    String page =
        SCRIPT
            .matcher(STYLE_SHEET.matcher(html).replaceAll(""))
            .replaceAll("")
            .replace("</head>", "<style>" + style + "</style>\n</head>")
            .replace("</body>", "<script>" + script + "</script>\n</body>");
    String policy =
        "default-src 'none'; connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none';"
            + " frame-ancestors 'none'; style-src '"
            + hash(style)
            + "'; script-src '"
            + hash(script)
            + "'";
    return new Endpoint.Response(
        Endpoint.Response.OK,
        "text/html; charset=utf-8",
        page,
        Map.of("Content-Security-Policy", policy, "Referrer-Policy", "no-referrer"));
  }

  /** Returns the contents of the files that these links name, one after the other. */
  private static String linkedFiles(String html, Pattern link) {
    return link.matcher(html).results().map(found -> read(found.group(1))).collect(joining("\n"));
  }

  private static String read(String name) {
    try (InputStream file = StatusPage.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(file, name).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the hash by which the policy allows the page's inline style or script. */
  private static String hash(String content) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(content.getBytes(StandardCharsets.UTF_8));
      return "sha256-" + Base64.getEncoder().encodeToString(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every JVM has SHA-256.", e);
    }
  }
}
