package io.primacy.election.service;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.testing.LogCapture;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@link Contender#whileLeading} inside the wrappers of this module. */
@Timeout(120)
class FailedTaskTest {

  @AutoClose private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final Elections elections = store.elections("n1");
  private final CompletableFuture<Leadership> first = new CompletableFuture<>();

  @Test
  void aServiceShowsItsFailedTask() {
    CompletableFuture<Void> mayFail = new CompletableFuture<>();
    Contender work =
        Contender.whileLeading(leadership -> {
          first.complete(leadership);
          mayFail.get();
          throw new IOException("thrown by a test");
        });
    try (LogCapture transitions = LogCapture.of(Level.INFO, TransitionLog.NAME);
        ElectionService service =
            ElectionService.builder(elections)
                .candidate("ledger", Candidacy.plain())
                .contender("ledger", work)
                .build()) {
      service.start();
      await("the start").until(() -> transitions.contains("to=ACTIVE"));
      mayFail.complete(null);

      assertThat(first.join().ended().toCompletableFuture().join())
          .isEqualTo(EndReason.CONTENDER_FAILED);
      await("the next phase").until(() -> transitions.contains("from=ACTIVE"));
      assertThat(transitions.messages())
          .anyMatch(line -> line.contains("to=FAILED") && line.contains("thrown by a test"));
    }
  }

  @Test
  void theLossOfAMigrationsOldLockIsNoFailure() {
    AtomicBoolean oldLock = new AtomicBoolean(true);
    Contender work =
        Contender.whileLeading(leadership -> {
          first.complete(leadership);
          oldLock.set(false);
          leadership.whileHeld(() -> "never done");
        });
    try (elections;
        LogCapture warnings =
            LogCapture.of(Level.WARNING, "io.primacy.election.core.election.TaskContender");
        LockMigration _ =
            LockMigration.start(elections, "ledger", Candidacy.plain(), work, oldLock::get)) {
      assertThat(first.join().ended().toCompletableFuture().join())
          .isNotEqualTo(EndReason.CONTENDER_FAILED);
      assertThat(Internals.election(elections, "ledger").orElseThrow().failure()).isEmpty();
      Internals.log(elections).flush();
      assertThat(warnings.messages()).isEmpty();
    }
  }
}
