package io.primacy.election.postgres;

import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.embedded.TlsFiles;
import java.io.IOException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.postgresql.util.GT;

/** Explains PostgreSQL errors to operators. */
final class PostgresProblems {

  static final String TITLE = "PostgreSQL";

  static final String WAITS_FOR_STANDBY =
      "PostgreSQL has not finished an earlier write. It is probably waiting for a"
          + " synchronous standby: check pg_stat_replication";

  static final String ONLY_ONE_PRIMARY =
      "List only the primary and its physical standbys in the URL, and stop a former primary.";

  private PostgresProblems() {}

  /** Explains why a statement that the server is still executing has not returned. */
  static String explainUnfinished(String waitEvent) {
    return waitEvent.equals("SyncRep")
        ? WAITS_FOR_STANDBY
        : "PostgreSQL is still executing a statement, which waits for "
            + waitEvent
            + ": check pg_stat_activity, and the server's load and disks";
  }

  /** Returns PostgreSQL's error message, followed by the remedy. */
  static String explain(SQLException e) {
    String message = String.valueOf(e.getMessage()).strip().lines().findFirst().orElse("");
    // GT is how the driver translates its messages into the system's language.
    if (message.endsWith(GT.tr("The connection attempt failed.").strip())) {
      message = message.replaceFirst("[.。]$", "") + networkError(e);
    }
    return ("PostgreSQL: " + message + (message.endsWith(".") ? " " : ". ") + remedy(e)).strip();
  }

  /*
   * Returns the underlying I/O error, because the driver has one message for timeouts, unknown
   * hosts and failing proxies.
   */
  private static String networkError(SQLException e) {
    return Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
        .limit(20) // Causes can form a cycle.
        .filter(cause -> cause instanceof IOException && cause.getMessage() != null)
        .findFirst()
        .map(cause ->
            (cause instanceof UnknownHostException ? ": unknown host " : ": ") + cause.getMessage())
        .orElse("");
  }

  /** Like {@link #explain}, but as an exception. It is a refusal if an operator must act first. */
  static BackendException toBackendException(SQLException e) {
    SQLException cause =
        lacksPassword(e) || (isWrongLogin(e) && !isAddressRejected(e))
            ? new SQLInvalidAuthorizationSpecException(e.getMessage(), e.getSQLState(), e)
            : e;
    return isRefusal(e) || lacksPassword(e)
        ? BackendException.refused(explain(e), cause)
        : new BackendException(explain(e), cause);
  }

  /*
   * Checks the message, because a missing password has the same SQLSTATE as other rejected
   * connections.
   */
  private static boolean lacksPassword(SQLException e) {
    String message = String.valueOf(e.getMessage());
    return message.contains("no password was provided")
        || isTranslation(
            message,
            "The server requested SCRAM-based authentication, but no password was provided.")
        || isTranslation(
            message,
            "The server requested password-based authentication, but no password was provided by plugin {0}");
  }

  /* Returns whether a message contains the driver's translation of a text, with any argument. */
  private static boolean isTranslation(String message, String english) {
    return GT.tr(english, "\n").lines().allMatch(message::contains);
  }

  private static boolean isAddressRejected(SQLException e) {
    return String.valueOf(e.getMessage()).contains("pg_hba.conf");
  }

  /** Returns whether the SQLSTATE is in class 28, "invalid authorization specification". */
  static boolean isWrongLogin(SQLException e) {
    return String.valueOf(e.getSQLState()).startsWith("28");
  }

  private static boolean isRefusal(SQLException e) {
    return switch (String.valueOf(e.getSQLState())) {
      // In order: wrong password, login rejected, no such database, no such schema, missing
      // privilege, no such table, read-only transaction, disk full.
      case "28P01", "28000", "3D000", "3F000", "42501", "42P01", "25006", "53100" -> true;
      default -> false;
    };
  }

  private static String remedy(SQLException e) {
    if (lacksPassword(e)) {
      return "Set the role's password.";
    }
    if (isAddressRejected(e)) {
      return "Allow this machine's address in pg_hba.conf.";
    }
    if (String.valueOf(e.getMessage()).contains("alert: certificate_")) {
      return "Renew the client certificate (sslcert in the URL).";
    }
    Optional<String> expired = TlsFiles.expired(e);
    if (expired.isPresent()) {
      return "The server cannot be trusted: " + expired.get() + ". Renew it there.";
    }
    return switch (String.valueOf(e.getSQLState())) {
      case "28P01", "28000" -> "Check the user and the password.";
      case "3D000" -> "Check the database name in the URL.";
      case PostgresConnection.READ_ONLY ->
          "The primary is read-only. Find out whether an administrator or a full disk"
              + " caused this, then set default_transaction_read_only = off for the server, the"
              + " database and the role.";
      case "53100" -> "The database's disk is full. Free some space.";
      case "53300" ->
          "The database has reached its connection limit. Increase max_connections, or the"
              + " CONNECTION LIMIT of the role or the database.";
      case "55P03" ->
          "Another transaction holds a lock on Primacy's tables. Look for it in pg_locks.";
      case "08001", "08004", "08006" ->
          "Check that the primary is running and that the database URL names it.";
      default -> "";
    };
  }
}
