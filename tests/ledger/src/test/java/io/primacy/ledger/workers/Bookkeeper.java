package io.primacy.ledger.workers;

import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.JdbcFence;
import jakarta.inject.Inject;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/** The component of docs/develop/fencing.md. */
final class Bookkeeper implements Component {
  private final Elections elections;
  private final JdbcFence fence;
  private ScheduledExecutorService worker; // A new one for each leadership.

  @Inject
  Bookkeeper(Elections elections, DataSource dataSource) {
    this.elections = elections;
    this.fence = JdbcFence.of(dataSource, "ledger");
  }

  @Override
  public String name() {
    return "bookkeeper";
  }

  @Override
  public void start(Activation activation) throws Exception {
    FenceEntry entry = fence.enter(activation.leadership(), elections);
    worker = Executors.newSingleThreadScheduledExecutor();
    worker.scheduleWithFixedDelay(() -> book(activation, entry), 0, 1, TimeUnit.SECONDS);
  }

  @Override
  public void stop(Activation activation, EndReason reason) {
    if (!reason.isOrderly()) {
      worker.shutdownNow(); // Another node may be the leader already.
    }
    worker.close(); // Waits for the current transaction, even after an interrupt.
  }

  private void book(Activation activation, FenceEntry entry) {
    try {
      entry.transact(connection -> {
        try (var insert = connection.prepareStatement("INSERT INTO entry (token) VALUES (?)")) {
          insert.setLong(1, entry.token().value());
          return insert.executeUpdate();
        }
      });
    } catch (Throwable e) { // Anything that escapes would silently cancel the schedule.
      activation.fail(e);
    }
  }
}
