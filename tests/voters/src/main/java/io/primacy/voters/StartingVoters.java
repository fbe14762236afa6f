package io.primacy.voters;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Voters that have all found each other elect at once. The tests of each store inherit these.
 *
 * @param <V> the voters of the store
 */
public abstract class StartingVoters<V extends LocalVoters<?>> {

  protected StartingVoters() {}

  /** Voters that are not started. */
  protected abstract V voters(String... ids) throws IOException;

  protected abstract long term(V voters, String id);

  @Test
  public void aSingleVoterWaitsForNoTimer() throws IOException {
    startTwice("n1");
  }

  @Test
  public void threeVotersWaitForNoTimer() throws IOException {
    startTwice("n1", "n2", "w");
  }

  @Test
  public void fiveVotersWaitForNoTimer() throws IOException {
    startTwice("w3", "w2", "w1", "n2", "n1");
  }

  @Test
  public void twoVotersThatKeepRestartingLeaveTheLeaderAlone() throws IOException {
    try (V voters = voters("n1", "n2", "w1", "w2", "w3")) {
      voters.addSetting("failure-timeout", "10s");
      voters.startAll();
      String leader = voters.awaitLeader();
      long term = term(voters, leader);
      List<String> restarting =
          voters.ids().stream().filter(id -> !id.equals(leader)).limit(2).toList();

      for (int round = 0; round < 3; round++) {
        restarting.forEach(voters::stop);
        restarting.forEach(voters::start);

        assertThat(voters.awaitLeader()).isEqualTo(leader);
        assertThat(term(voters, leader)).isEqualTo(term);
      }
    }
  }

  /* No timer of the libraries fires before the test gives up. */
  private void startTwice(String... ids) throws IOException {
    try (V voters = voters(ids)) {
      voters.addSetting("failure-timeout", "5m");
      voters.startAll();
      long version = LocalVoters.commit(voters.voter(voters.awaitLeader()), "a", 0, "one");
      voters.ids().forEach(id -> LocalVoters.readAtLast(voters.voter(id), "a"));
      voters.ids().forEach(voters::stop);

      voters.startAll();

      assertThat(LocalVoters.readAtLast(voters.voter("n1"), "a").version()).isEqualTo(version);
    }
  }
}
