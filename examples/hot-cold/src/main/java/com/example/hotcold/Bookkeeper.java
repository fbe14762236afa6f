package com.example.hotcold;

import io.primacy.election.EndReason;
import io.primacy.election.LeaderElection;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Books one entry per second. Primacy starts it on the leader, and stops it before a handover. */
final class Bookkeeper implements Component {

  private static final Logger LOG = LoggerFactory.getLogger(Bookkeeper.class);

  private final Ledger ledger;
  private final LeaderElection election;
  private volatile ScheduledExecutorService worker; // A new one for each leadership.

  @Inject
  Bookkeeper(Ledger ledger, @Named(LedgerModule.ELECTION) LeaderElection election) {
    this.ledger = ledger;
    this.election = election;
  }

  @Override
  public String name() {
    return "bookkeeper";
  }

  @Override
  public void start(Activation activation) {
    worker = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, name()));
    worker.scheduleWithFixedDelay(() -> book(activation), 0, 1, TimeUnit.SECONDS);
  }

  @Override
  public void stop(Activation activation, EndReason reason) {
    if (!reason.isOrderly()) {
      worker.shutdownNow(); // The other node may be the leader already.
    }
    // The next leader waits for this method, so wait for the current entry. At the stop limit,
    // Primacy interrupts this call, which passes the interrupt on and keeps waiting.
    worker.close();
  }

  private void book(Activation activation) {
    if (activation.isCancelled()) {
      return;
    }
    try {
      // The process can freeze right here and lose its lease, so the ledger checks the token too.
      long entry = ledger.book(activation.token());
      LOG.info("Booked entry {} with token {}", entry, activation.token());
    } catch (Ledger.StaleTokenException e) {
      LOG.warn(
          "The ledger refused token {}, because it has seen {}", activation.token(), e.highest);
      election.reportRefusedWrite();
      election.raiseAbove(e.highest); // Matters with a new store, whose tokens start low again.
    } catch (IOException | RuntimeException | Error e) {
      // An exception that escaped would end the schedule, and leave a leader that does nothing.
      LOG.error("Cannot book. Handing over, if the other node is ready");
      activation.fail(e); // Logs the cause, and shows it to operators.
    }
  }
}
