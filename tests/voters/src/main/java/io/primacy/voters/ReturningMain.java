package io.primacy.voters;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/**
 * A program with a voter, whose {@code main} returns while it leads. Its work never stops. It
 * closes its elections when its standard input gets a line, or ends.
 */
final class ReturningMain {

  static final String RETURNS = "main returns";

  private ReturningMain() {}

  /** The arguments are the provider, and its settings as {@code key=value}. */
  public static void main(String[] args) throws InterruptedException {
    ElectionsConfig.Builder config = ElectionsConfig.builder().node("n1").provider(args[0]);
    config.set("election.timing.lease", "2m").set("election.timing.drain-limit", "200ms");
    for (int i = 1; i < args.length; i++) {
      String[] setting = args[i].split("=", 2);
      config.set("election." + args[0] + "." + setting[0], setting[1]);
    }
    Elections elections = Elections.open(config.build());
    CountDownLatch started = new CountDownLatch(1);
    elections
        .election("ledger")
        .campaign(
            Candidacy.plain(),
            new Contender() {
              @Override
              public void granted(Leadership leadership) {
                started.countDown();
              }

              @Override
              public void revoked(Leadership leadership, EndReason reason) {
                new Semaphore(0).acquireUninterruptibly();
              }
            });
    started.await();
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          IO.readln();
          elections.close();
        });
    IO.println(RETURNS);
  }
}
