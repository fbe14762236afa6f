package app;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;

/** Leads an election of its own. The arguments are the node, the store, and its keys and values. */
public class Main {

  public static void main(String[] arguments) throws Exception {
    for (int i = 0; i < ForkJoinPool.getCommonPoolParallelism(); i++) {
      ForkJoinPool.commonPool().execute(new Semaphore(0)::acquireUninterruptibly);
    }
    String node = arguments[0];
    String store = arguments[1];
    var config = ElectionsConfig.builder().node(node).namespace("demo").provider(store);
    for (int i = 2; i < arguments.length; i += 2) {
      config.set("election." + store + "." + arguments[i], arguments[i + 1]);
    }
    try (Elections elections = Elections.open(config.build())) {
      elections.election(node).campaign(Candidacy.plain());
      var leadership = elections.election(node).awaitLeadership(Duration.ofSeconds(100));
      long renewals = elections.session().renewals().count();
      while (leadership.isHeld() && elections.session().renewals().count() == renewals) {
        Thread.sleep(10);
      }
      System.out.println(leadership.isHeld() ? "LEADS" : "LOST");
      Thread.sleep(Duration.ofMinutes(2).toMillis()); // The other node may need this voter.
    }
  }
}
