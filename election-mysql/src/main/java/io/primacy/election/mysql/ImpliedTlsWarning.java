package io.primacy.election.mysql;

import io.primacy.election.spi.jdbc.JdbcLogin;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns that a server's certificate was not verified. Applies only if the TLS mode is implied,
 * which means that a CLI command chose it because the user specified none.
 *
 * @param url the URL for which the mode was implied; empty if the user has chosen the mode
 */
record ImpliedTlsWarning(Optional<String> url) {

  /* One command opens its store several times, but should warn only once. */
  private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

  void warnOnce(JdbcLogin unverified) {
    if (url.isPresent() && !MysqlServerChecks.isLoopback(unverified) && LOGGED.add(url.get())) {
      // This is the only logger whose warnings the commands print.
      System.getLogger("primacy.config")
          .log(
              Level.WARNING,
              "The database at "
                  + Drivers.address(unverified)
                  + " was not verified, so an attacker on the network could impersonate it."
                  + " Add sslMode=verify-full to the URL (VERIFY_IDENTITY with MySQL Connector/J),"
                  + " or accept the risk with sslMode="
                  + (Drivers.prefersTls(unverified) ? "PREFERRED." : "REQUIRED."));
    }
  }
}
