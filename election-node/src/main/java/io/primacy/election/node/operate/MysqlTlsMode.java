package io.primacy.election.node.operate;

import java.util.regex.Pattern;

/**
 * Adds an explicit {@code sslMode} to a MySQL or MariaDB URL, so that it behaves in a command as it
 * does in an application. The bundled driver would otherwise demand a trusted certificate, which no
 * default installation has.
 */
final class MysqlTlsMode {

  private static final Pattern USE_SSL = Pattern.compile("(?i)(?<=[?&])(?:use|require)SSL=\\w*&?");

  private MysqlTlsMode() {}

  static String makeExplicit(String text) {
    String url = text.replaceFirst("(?i)(?<=[?&])ssl-mode=", "sslMode=");
    if (hasParameter(url, "ssl-?mode=")) {
      return url;
    }
    if (hasParameter(url, "useSSL=(false|no|0)")) {
      return withMode(url, "DISABLED");
    }
    boolean demandsTls = hasParameter(url, "(use|require)SSL=(true|yes|1)");
    // Never weaken a URL that asks for verification. MariaDB's useSsl implies verification, but
    // MySQL's does not.
    if (hasParameter(
            url,
            "verifyServerCertificate=(true|yes)|serverSslCert|trust|ssl|tls=|keyStore|localSocket|pipe=")
        || (demandsTls && url.startsWith("jdbc:mariadb:"))) {
      return url;
    }
    return withMode(url, demandsTls ? "REQUIRED" : "PREFERRED");
  }

  /**
   * Returns whether {@link #makeExplicit} chooses a mode that accepts an unverified server,
   * although the URL does not ask for that.
   */
  static boolean isImplied(String url) {
    return !hasParameter(url, "ssl-?mode=")
        && hasParameter(makeExplicit(url), "sslMode=(PREFERRED|REQUIRED)");
  }

  private static boolean hasParameter(String url, String parameter) {
    return Pattern.compile("(?i)[?&(,](" + parameter + ")").matcher(url).find();
  }

  private static String withMode(String url, String mode) {
    String rest = USE_SSL.matcher(url).replaceAll("").replaceFirst("[?&]$", "");
    return rest + (rest.contains("?") ? "&" : "?") + "sslMode=" + mode;
  }
}
