package io.primacy.voters;

import static io.primacy.testing.Await.await;

import io.primacy.election.VoterStatus;
import io.primacy.election.VoterStatus.State;
import io.primacy.election.spi.ElectionBackend;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * What voters and clients report about the voters. The tests of each store inherit them.
 *
 * @param <V> the voters of the store
 */
public abstract class VoterReports<V extends LocalVoters<?>> {

  protected VoterReports() {}

  /** Voters that are not started. */
  protected abstract V voters(String... ids) throws IOException;

  protected abstract ElectionBackend open(String node, Map<String, String> settings);

  @Test
  public void aDeadVoterIsReportedUntilItIsBack() throws IOException {
    try (V voters = voters("n1", "n2", "w");
        ElectionBackend client = open("client", Map.of("members", voters.members()))) {
      voters.startAll();
      List<ElectionBackend> askers = List.of(client, voters.voter("n1"));
      awaitStates(askers, State.UP_TO_DATE, State.UP_TO_DATE, State.UP_TO_DATE);

      voters.stop("w");
      awaitStates(askers, State.UP_TO_DATE, State.UP_TO_DATE, State.UNREACHABLE);

      LocalVoters.commit(client, "missed", 0, "by the witness");
      voters.start("w");
      awaitStates(askers, State.UP_TO_DATE, State.UP_TO_DATE, State.UP_TO_DATE);

      voters.stop("n2");
      voters.stop("w");
      awaitStates(askers, State.NOT_READY, State.UNREACHABLE, State.UNREACHABLE);
    }
  }

  /** Waits until each backend reports these states for n1, n2 and w. */
  protected static void awaitStates(List<ElectionBackend> askers, State n1, State n2, State w) {
    Map<String, State> expected = Map.of("n1", n1, "n2", n2, "w", w);
    for (ElectionBackend asker : askers) {
      await("the voters are " + expected)
          .pollInterval(Duration.ofMillis(50))
          .ignoreExceptionsInstanceOf(CompletionException.class)
          .until(() -> states(asker), expected::equals);
    }
  }

  private static Map<String, State> states(ElectionBackend backend) {
    return backend.voters().toCompletableFuture().join().stream()
        .collect(Collectors.toMap(VoterStatus::name, VoterStatus::state));
  }
}
