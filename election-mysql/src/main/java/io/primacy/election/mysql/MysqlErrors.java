package io.primacy.election.mysql;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.embedded.TlsFiles;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Classifies and explains errors of the database. */
final class MysqlErrors {

  static final String TITLE = "MySQL";

  static final int DUPLICATE = 1062;
  static final int NO_TABLE = 1146;

  private static final Set<Integer> WRONG_LOGIN = Set.of(1045, 1698, 3118, 4151);
  private static final Set<Integer> MISSING_RIGHT = Set.of(1044, 1142, 1143, 1227, 1370);
  private static final Set<Integer> ONLY_READS = Set.of(1290, 1836, 3032);

  /* A deadlock, or a conflict with another member of a group. */
  private static final Set<Integer> WITHOUT_EFFECT = Set.of(1213, 3101);

  private static final String ELSEWHERE =
      "The server changed, or only reads now. If a proxy sends statements to several servers, set"
          + " election.mysql.url to the database itself.";

  private static final String LINK_FAILURE = "Communications link failure";

  /* MariaDB Connector/J has neither a code nor a cause for these. */
  private static final Pattern UNTRUSTED =
      Pattern.compile("(?i)self.signed certificate|hostname verification failed");

  private MysqlErrors() {}

  static boolean isWrongLogin(SQLException e) {
    return WRONG_LOGIN.contains(e.getErrorCode());
  }

  static boolean isMissingRight(SQLException e) {
    return MISSING_RIGHT.contains(e.getErrorCode());
  }

  /** Whether the connection has failed, or could not be opened. */
  static boolean isOfConnection(SQLException e) {
    return String.valueOf(e.getSQLState()).startsWith("08");
  }

  /** Whether a single statement that failed in this way changed nothing, and can be repeated. */
  static boolean hadNoEffect(SQLException e) {
    return WITHOUT_EFFECT.contains(e.getErrorCode());
  }

  /** A statement has reached another server than the one before, or a server that only reads. */
  static BackendException elsewhere() {
    return new BackendException("MySQL: " + ELSEWHERE);
  }

  /** One sentence that says what the database answered, and one that says what to do. */
  static BackendException explain(SQLException e) {
    String message = withCause(e);
    String text =
        ("MySQL: " + message + (message.endsWith(".") ? " " : ". ") + remedy(e, message)).strip();
    boolean isRefusal =
        isWrongLogin(e)
            || isMissingRight(e)
            || ONLY_READS.contains(e.getErrorCode())
            || Set.of(1049, 1665).contains(e.getErrorCode());
    SQLException cause =
        isWrongLogin(e)
            ? new SQLInvalidAuthorizationSpecException(
                e.getMessage(), e.getSQLState(), e.getErrorCode(), e)
            : e;
    return isRefusal ? BackendException.refused(text, cause) : new BackendException(text, cause);
  }

  /* MySQL Connector/J has one message for all problems of the network and of TLS. */
  private static String withCause(SQLException e) {
    String message = firstLine(e);
    List<Throwable> causes = causes(e);
    Throwable origin = causes.get(causes.size() - 1);
    return message.endsWith(LINK_FAILURE)
            && (origin instanceof IOException || origin instanceof GeneralSecurityException)
            && origin.getMessage() != null
        ? message + ": " + firstLine(origin)
        : message;
  }

  private static String firstLine(Throwable e) {
    return String.valueOf(e.getMessage()).strip().lines().findFirst().orElse("");
  }

  /* The error itself is the first. Causes can form a circle. */
  private static List<Throwable> causes(Throwable e) {
    return Stream.iterate(e, Objects::nonNull, Throwable::getCause).limit(20).toList();
  }

  private static boolean isUntrusted(SQLException e, String message) {
    return UNTRUSTED.matcher(message).find()
        || causes(e).stream()
            .anyMatch(
                cause ->
                    cause instanceof CertificateException
                        || cause instanceof CertPathBuilderException
                        || cause instanceof CertPathValidatorException);
  }

  private static String remedy(SQLException e, String message) {
    Optional<String> expired = TlsFiles.expired(e);
    if (expired.isPresent()) {
      return "The server cannot be trusted: " + expired.get() + ". Renew it there.";
    }
    if (isUntrusted(e, message)) {
      return "The certificate of the server is not trusted. Name its authority in the URL of the"
          + " database: serverSslCert=ca.pem (MariaDB Connector/J) or trustCertificateKeyStoreUrl"
          + " (MySQL Connector/J). If it does not contain the name of the host, also set sslMode to"
          + " verify-ca or VERIFY_CA.";
    }
    if (message.toLowerCase(Locale.ROOT).contains("public key")) {
      return "Use TLS, or add allowPublicKeyRetrieval=true to the URL of the database.";
    }
    if (isWrongLogin(e)) {
      return "Check the user and the password.";
    }
    if (JdbcLogin.NO_PRIMARY.equals(e.getSQLState()) || ONLY_READS.contains(e.getErrorCode())) {
      return "Check that the primary runs and accepts writes, and that the URL of the database names"
          + " it.";
    }
    return switch (e.getErrorCode()) {
      case 1044 -> // Also if the database does not exist.
          "Check the name of the database in its URL. If it is right, let an administrator grant"
              + " SELECT, INSERT, UPDATE and CREATE in it.";
      case 1049 -> "Check the name of the database in its URL.";
      case 1048 -> ELSEWHERE;
      case 1205 ->
          "Another transaction locks the tables of Primacy. Look for it in SHOW PROCESSLIST.";
      case 1665 -> "Set binlog_format = ROW.";
      case 1040, 1203, 1226 ->
          "The database accepts no further connection. Increase max_connections, or the limit of the"
              + " user.";
      case 1021, 1114 -> "The disk of the database is full. Free some space.";
      default ->
          isOfConnection(e)
              ? "Check that the primary runs, and that the URL of the database names it."
              : "";
    };
  }
}
