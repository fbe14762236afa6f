package app;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import java.time.Duration;

/** Leads an election of its own. The arguments are the node, the store, and its keys and values. */
public class Main {

  public static void main(String[] arguments) throws Exception {
    String node = arguments[0];
    String store = arguments[1];
    var config = ElectionsConfig.builder().node(node).namespace("demo").provider(store);
    for (int i = 2; i < arguments.length; i += 2) {
      config.set("election." + store + "." + arguments[i], arguments[i + 1]);
    }
    try (Elections elections = Elections.open(config.build())) {
      elections.election(node).campaign(Candidacy.plain());
      elections.election(node).awaitLeadership(Duration.ofSeconds(100));
      System.out.println("LEADS");
      Thread.sleep(Duration.ofMinutes(2).toMillis()); // The other node may need this voter.
    }
  }
}
