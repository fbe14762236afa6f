package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.jdbc.JdbcLogin;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Asks the other servers in the URL whether they accept writes. An unresponsive server delays only
 * the first survey: its query stays pending, and a later survey picks up the answer. Confined to
 * one thread.
 */
final class OtherServers {

  private static final Logger LOG = System.getLogger(OtherServers.class.getName());

  private final Supplier<Map<String, JdbcLogin>> listed;
  private final JdbcLogin.Opener<ServerIdentity> identityReader;
  private final Executor threads;
  private final Duration firstAnswerTimeout;
  private final Map<String, CompletableFuture<Optional<ServerIdentity>>> pendingQueries =
      new HashMap<>();
  private final Map<String, Optional<ServerIdentity>> answers = new HashMap<>();

  /**
   * @param listed returns a new map with a login for each address in the URL
   * @param firstAnswerTimeout how long to wait for a server that has never been asked before
   */
  OtherServers(
      Supplier<Map<String, JdbcLogin>> listed,
      JdbcLogin.Opener<ServerIdentity> identityReader,
      Executor threads,
      Duration firstAnswerTimeout) {
    this.listed = listed;
    this.identityReader = identityReader;
    this.threads = threads;
    this.firstAnswerTimeout = firstAnswerTimeout;
  }

  /** Queries the other servers, and returns the latest identity of each one that can be reached. */
  List<ServerIdentity> survey(ServerIdentity self) {
    Map<String, JdbcLogin> others = listed.get();
    others.remove(self.address());
    others.forEach(
        (address, login) -> pendingQueries.computeIfAbsent(address, _ -> queryIdentity(login)));
    List<CompletableFuture<?>> awaited = new ArrayList<>();
    others.keySet().stream()
        .filter(address -> !answers.containsKey(address))
        .forEach(address -> awaited.add(pendingQueries.get(address)));
    CompletableFuture.allOf(awaited.toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, firstAnswerTimeout.toNanos(), TimeUnit.NANOSECONDS)
        .join();
    pendingQueries.entrySet().removeIf(each -> collectIfDone(each.getKey(), each.getValue()));
    answers.keySet().retainAll(others.keySet());
    return answers.values().stream()
        .flatMap(Optional::stream)
        .filter(other -> !other.id().equals(self.id()))
        .toList();
  }

  /** Stores the result of a query if it is done, and returns whether it is. */
  private boolean collectIfDone(String address, CompletableFuture<Optional<ServerIdentity>> query) {
    boolean isDone = query.isDone();
    answers.put(address, isDone ? query.join() : answers.getOrDefault(address, Optional.empty()));
    return isDone;
  }

  private CompletableFuture<Optional<ServerIdentity>> queryIdentity(JdbcLogin server) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return Optional.of(identityReader.open(server));
          } catch (SQLException | RuntimeException e) {
            LOG.log(
                Level.DEBUG,
                "Another server is unreachable, so it is unknown whether it accepts writes",
                e);
            return Optional.empty();
          }
        },
        threads);
  }
}
