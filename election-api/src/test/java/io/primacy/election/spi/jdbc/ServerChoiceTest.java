package io.primacy.election.spi.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.spi.BackendException;
import io.primacy.testing.ThreadShortage;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServerChoiceTest {

  private static final ServerChoice PATIENT = choice(Duration.ofMinutes(1));

  /**
   * The letter of the address is the identity. {@code *} marks an owner of tables, and {@code <b} a
   * server that b has replaced.
   */
  private record Server(String address, CompletableFuture<Boolean> closed)
      implements ServerChoice.Candidate<Server> {

    Server(String address) {
      this(address, new CompletableFuture<>());
    }

    @Override
    public String identity() {
      return address.substring(0, 1);
    }

    @Override
    public boolean ownsTables() {
      return address.contains("*");
    }

    @Override
    public boolean isReplacedBy(Server other) {
      return address.contains("<" + other.identity());
    }

    @Override
    public void close() {
      closed.complete(true);
    }
  }

  @ParameterizedTest
  @CsvSource({"a, a", "a a a, a", "a* b c, a", "a* a* b, a", "a*<b b, b", "a*<b b* c, b"})
  void everyOrderLeadsToTheSameServer(String servers, String identity) {
    List<Server> list = new ArrayList<>(servers(servers));
    for (int i = 0; i < list.size(); i++) {
      Collections.rotate(list, 1);
      assertEquals(identity, PATIENT.choose(list).identity());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "b a          | (a, b), and none of them has",
        "a* b* c      | (a*, b*), and each of them has",
        "a*<b b* c*   | (b*, c*), and each of them has"
      })
  void rivalsAreRefusedAndDisconnected(String servers, String reason) {
    List<Server> all = servers(servers);
    BackendException refusal =
        assertThrows(
            BackendException.class,
            () -> PATIENT.open(logins(all.size()), login -> all.get(number(login))));
    assertTrue(refusal.isRefusal());
    assertThat(refusal.getMessage()).contains(reason);
    assertThat(refusal.getMessage()).endsWith("Repair it.");
    assertThat(all).allMatch(server -> server.closed.isDone());
  }

  @Test
  void aReplicaThatAnswersFirstIsNotChosen() throws SQLException {
    Server replica = new Server("a");
    Server primary = new Server("b*");
    CompletableFuture<Server> slow =
        new CompletableFuture<Server>().completeOnTimeout(primary, 200, TimeUnit.MILLISECONDS);
    assertSame(
        primary, PATIENT.open(logins(2), login -> number(login) == 0 ? replica : slow.join()));
    assertTrue(replica.closed.isDone());
    assertFalse(primary.closed.isDone());
  }

  @Test
  void allServersAreAskedEvenIfNoThreadCanBeCreated() {
    List<Server> rivals = servers("a* b*");
    try (ThreadShortage shortage = new ThreadShortage()) {
      shortage.begin();

      assertThatThrownBy(() -> PATIENT.open(logins(2), login -> rivals.get(number(login))))
          .hasMessageContaining("(a*, b*), and each of them has");
    }
  }

  @Test
  void aSilentServerIsLeftBehindAndItsLateConnectionClosed() throws Exception {
    Server primary = new Server("a");
    CompletableFuture<Server> silent = new CompletableFuture<>();
    Duration timeout = Duration.ofMillis(200);
    long start = System.nanoTime();
    assertSame(
        primary,
        choice(timeout).open(logins(2), login -> number(login) == 0 ? silent.join() : primary));
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .as("the silent server could own the tables, so it gets the whole timeout")
        .isGreaterThanOrEqualTo(timeout);
    Server late = new Server("b");
    silent.complete(late);
    assertTrue(late.closed.get(1, TimeUnit.MINUTES));
  }

  @Test
  void withoutAWritableServerTheMostTellingFailureIsReported() {
    List<SQLException> failures =
        List.of(
            new SQLException("only reads", JdbcLogin.NO_PRIMARY),
            new SQLException("wrong password", "28000"),
            new SQLException("unreachable", "08006"));
    JdbcLogin.Opener<Server> failing =
        login -> {
          throw failures.get(number(login));
        };
    assertSame(
        failures.get(1), assertThrows(SQLException.class, () -> PATIENT.open(logins(3), failing)));
  }

  private static ServerChoice choice(Duration callTimeout) {
    return new ServerChoice("SQL", "Repair it.", callTimeout);
  }

  private static List<Server> servers(String addresses) {
    return Stream.of(addresses.split(" ")).map(Server::new).toList();
  }

  private static List<JdbcLogin> logins(int count) {
    return Stream.iterate(0, i -> i + 1)
        .limit(count)
        .map(i -> new JdbcLogin(i.toString(), new Properties()))
        .toList();
  }

  private static int number(JdbcLogin login) {
    return Integer.parseInt(login.url());
  }
}
