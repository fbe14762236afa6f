package io.primacy.election.mysql;

import io.primacy.election.spi.jdbc.JdbcLogin;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns about an unverified server, if a command has chosen the TLS mode for its user.
 *
 * @param url empty if the user has chosen the mode
 */
record ImpliedTlsWarning(Optional<String> url) {

  /* One command opens its store several times, but should warn only once. */
  private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

  void connectedTo(JdbcLogin unverified) {
    if (url.isPresent() && !MysqlServerChecks.isLoopback(unverified) && LOGGED.add(url.get())) {
      // Commands print the warnings of no other logger.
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
