package io.primacy.election.node.operate;

import io.primacy.election.internal.stores.Loopback;
import java.util.regex.Pattern;

/**
 * Translates the TLS options of a MySQL or MariaDB URL into an {@code sslMode}, because the bundled
 * driver does not understand those of MySQL Connector/J. That driver verifies the server by
 * default, which is relaxed only if the URL asks for it, or if all servers are on loopback.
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
    return Loopback.isUrl(url) || hasParameter(url, "verifyServerCertificate=(false|no)")
        ? withMode(url, demandsTls ? "REQUIRED" : "PREFERRED")
        : url;
  }

  private static boolean hasParameter(String url, String parameter) {
    return Pattern.compile("(?i)[?&(,](" + parameter + ")").matcher(url).find();
  }

  private static String withMode(String url, String mode) {
    String rest = USE_SSL.matcher(url).replaceAll("").replaceFirst("[?&]$", "");
    return rest + (rest.contains("?") ? "&" : "?") + "sslMode=" + mode;
  }
}
