package io.primacy.election.postgres;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;

/**
 * The examples of README.md and docs/start/plain-java.md. {@link EmbeddingExampleTest} runs them.
 */
final class EmbeddingExample {

  private EmbeddingExample() {}

  /** A resource that checks tokens. */
  interface Ledger {
    void append(FencingToken token, String entry);
  }

  static void serve(DataSource dataSource, Contender worker, CountDownLatch stop)
      throws InterruptedException {
    // README.md: begin
    ElectionsConfig config =
        ElectionsConfig.builder()
            .application("payments") // The instances are named payments-1, payments-2, ...
            .provider(new PostgresProvider(dataSource)) // The database of the application.
            .build();
    try (Elections elections = Elections.open(config)) {
      elections.election("payments").campaign(Candidacy.plain(), worker);
      stop.await();
    } // The worker stops, then another instance leads.
    // README.md: end
  }

  // docs/start/plain-java.md: begin
  record Worker(Ledger ledger) implements Contender {

    @Override
    public void granted(Leadership leadership) throws Exception {
      leadership.whileHeld(
          () -> {
            ledger.append(leadership.token(), "opened");
            return null;
          });
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      System.out.println("stopped: " + reason);
    }
  }
  // docs/start/plain-java.md: end
}
