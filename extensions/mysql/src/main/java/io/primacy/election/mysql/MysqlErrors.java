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
  private static final Set<Integer> MISSING_PRIVILEGE = Set.of(1044, 1142, 1143, 1227, 1370);
  private static final Set<Integer> READ_ONLY = Set.of(1290, 1836, 3032);

  /* A deadlock, or a conflict with another member of a group. */
  private static final Set<Integer> WITHOUT_EFFECT = Set.of(1213, 3101);

  private static final String SERVER_CHANGED =
      "The server changed, or is now read-only. If a proxy sends statements to several"
          + " servers, set primacy.election.mysql.url to the database itself.";

  private static final String LINK_FAILURE = "Communications link failure";

  /*
   * MariaDB Connector/J reports these errors without a code or a cause, so the text is matched.
   */
  private static final Pattern UNTRUSTED =
      Pattern.compile("(?i)self.signed certificate|hostname verification failed");

  private MysqlErrors() {}

  static boolean isWrongLogin(SQLException e) {
    return WRONG_LOGIN.contains(e.getErrorCode());
  }

  static boolean isMissingPrivilege(SQLException e) {
    return MISSING_PRIVILEGE.contains(e.getErrorCode());
  }

  /** Returns whether the connection has failed, or could not be opened. */
  static boolean isConnectionError(SQLException e) {
    return String.valueOf(e.getSQLState()).startsWith("08");
  }

  /**
   * Returns whether a single statement that failed in this way changed nothing, and can be retried.
   */
  static boolean hadNoEffect(SQLException e) {
    return WITHOUT_EFFECT.contains(e.getErrorCode());
  }

  /**
   * Returns the error for a statement that reached a different server than before, or a read-only
   * one.
   */
  static BackendException serverChanged() {
    return new BackendException("MySQL: " + SERVER_CHANGED);
  }

  /** Returns an exception with the database's error message, followed by the remedy. */
  static BackendException explain(SQLException e) {
    String message = withCause(e);
    String text =
        ("MySQL: " + message + (message.endsWith(".") ? " " : ". ") + remedy(e, message)).strip();
    // Error 1049 is an unknown database, and 1665 an unsuitable binlog_format.
    boolean isRefusal =
        isWrongLogin(e)
            || isMissingPrivilege(e)
            || READ_ONLY.contains(e.getErrorCode())
            || Set.of(1049, 1665).contains(e.getErrorCode());
    SQLException cause =
        isWrongLogin(e)
            ? new SQLInvalidAuthorizationSpecException(
                e.getMessage(), e.getSQLState(), e.getErrorCode(), e)
            : e;
    return isRefusal ? BackendException.refused(text, cause) : new BackendException(text, cause);
  }

  /*
   * Appends the root cause, because MySQL Connector/J has one message for all network and TLS
   * errors.
   */
  private static String withCause(SQLException e) {
    String message = firstLine(e);
    List<Throwable> causes = causes(e);
    Throwable rootCause = causes.getLast();
    return message.endsWith(LINK_FAILURE)
            && (rootCause instanceof IOException || rootCause instanceof GeneralSecurityException)
            && rootCause.getMessage() != null
        ? message + ": " + firstLine(rootCause)
        : message;
  }

  private static String firstLine(Throwable e) {
    return String.valueOf(e.getMessage()).strip().lines().findFirst().orElse("");
  }

  /*
   * Returns the error followed by its causes. The length is limited because causes can form a
   * cycle.
   */
  private static List<Throwable> causes(Throwable e) {
    return Stream.iterate(e, Objects::nonNull, Throwable::getCause).limit(20).toList();
  }

  static boolean lacksTls(SQLException e) {
    return firstLine(e).contains("ssl not enabled in the server");
  }

  static boolean isUntrusted(SQLException e) {
    return UNTRUSTED.matcher(withCause(e)).find()
        || causes(e).stream()
            .anyMatch(cause ->
                cause instanceof CertificateException
                    || cause instanceof CertPathBuilderException
                    || cause instanceof CertPathValidatorException);
  }

  private static String remedy(SQLException e, String message) {
    Optional<String> expired = TlsFiles.expired(e);
    if (expired.isPresent()) {
      return "The server cannot be trusted: " + expired.get() + ". Renew it there.";
    }
    if (isUntrusted(e)) {
      return "The server's certificate is not trusted. Name its CA certificate in the database"
          + " URL: serverSslCert=ca.pem (MariaDB Connector/J) or trustCertificateKeyStoreUrl"
          + " (MySQL Connector/J). If the server's certificate does not contain the host name,"
          + " also set sslMode to verify-ca or VERIFY_CA.";
    }
    if (lacksTls(e)) {
      return "Turn on TLS in the server. Or add sslMode=disable to the database URL, if nobody on"
          + " the network can impersonate the database.";
    }
    if (message.toLowerCase(Locale.ROOT).contains("public key")) {
      return "Use TLS, or add allowPublicKeyRetrieval=true to the database URL.";
    }
    if (isWrongLogin(e)) {
      return "Check the user and the password.";
    }
    if (JdbcLogin.NO_PRIMARY.equals(e.getSQLState()) || READ_ONLY.contains(e.getErrorCode())) {
      return "Check that the primary is running and accepts writes, and that the database URL"
          + " names it.";
    }
    return switch (e.getErrorCode()) {
      case 1044 -> // Also returned if the database does not exist.
          "Check the database name in the URL. If it is correct, ask an administrator to"
              + " grant SELECT, INSERT, UPDATE and CREATE on the database.";
      case 1049 -> "Check the database name in the URL.";
      // A NULL in a NOT NULL column, which MysqlRecordSql provokes if the server has changed.
      case 1048 -> SERVER_CHANGED;
      case 1205 ->
          "Another transaction holds a lock on Primacy's tables. Look for it in SHOW"
              + " PROCESSLIST.";
      case 1665 -> "Set binlog_format = ROW.";
      case 1040, 1203, 1226 ->
          "The database has reached its connection limit. Increase max_connections, or the"
              + " user's limit.";
      case 1021, 1114 -> "The database's disk is full. Free some space.";
      default ->
          isConnectionError(e)
              ? "Check that the primary is running and that the database URL names it."
              : "";
    };
  }
}
