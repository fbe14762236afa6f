package io.primacy.election.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.core.election.LeadershipRunner;
import io.primacy.election.core.election.Participation;
import io.primacy.election.core.session.Peers;
import io.primacy.election.core.session.Session;
import io.primacy.election.core.store.StoreFailures;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A logger can throw an exception, for example because its disk is full. */
class LoggerFailureTest {

  private final List<Logger> loggers =
      Stream.of(
              LeadershipRunner.class,
              Node.class,
              Participation.class,
              Peers.class,
              Session.class,
              StoreFailures.class)
          .map(type -> Logger.getLogger(type.getName()))
          .toList();
  private int messagesLeft;

  @BeforeEach
  void listen() {
    for (Logger logger : loggers) {
      logger.setLevel(Level.INFO);
      logger.setFilter(line -> {
        if (messagesLeft-- == 0) {
          throw new IllegalStateException(line.getMessage());
        }
        return false;
      });
    }
  }

  @AfterEach
  void stopListening() {
    loggers.forEach(logger -> logger.setFilter(null));
    loggers.forEach(logger -> logger.setLevel(null));
  }

  @Test
  void anExceptionOfALoggerCostsNoLeader() {
    int messages = 0;
    do {
      messagesLeft = messages;
      new World().live();
      messages++;
    } while (messagesLeft < 0);
    assertThat(messages).as(messages + " messages").isGreaterThan(8);
  }

  private static final class World extends ManualNodeFixture {

    private final List<String> told = new ArrayList<>();
    private String thrown = "no exception";
    private final Contender contender =
        new Callbacks(
            leadership -> told.add("granted"), (leadership, reason) -> told.add("revoked"));

    void live() {
      store.put(
          new RecordKey("elections", "ledger"),
          "primacy/1\nelection epoch=1 reborn=0ms\nholder node=n2 incarnation=3 lease=4000ms\n");
      putSession("n2", "open");
      store.readFailure = new BackendException("the store is away");
      node.election("ledger").campaign(Candidacy.plain(), contender);
      passThrough(500);
      store.readFailure = null;
      passThrough(8_000);
      requireTold("granted"); // After it has closed the session of n2.

      store.silent = true;
      passThrough(6_000);
      requireTold("revoked"); // Also while the store does not answer.
      store.silent = false;
      passThrough(5_000);
      requireTold("granted");

      node.election("ledger").eligible(false);
      passThrough(3_000);
      requireTold("revoked");
      assertThat(text(new RecordKey("elections", "ledger"))).as(thrown).doesNotContain("\nholder");
    }

    private void passThrough(long millis) {
      for (long i = 0; i < millis; i += 50) {
        try {
          loop.pass(50);
          threads.pass(50);
        } catch (IllegalStateException e) {
          thrown = "after an exception for: " + e.getMessage();
        }
      }
    }

    private void requireTold(String what) {
      assertThat(told).as(thrown).isNotEmpty();
      assertEquals(what, told.getLast(), thrown);
    }
  }
}
