package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.testing.DefaultMethods;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/**
 * A user's implementation from before a feature existed inherits its methods. Questions then find
 * nothing, and requests fail instead of pretending to succeed.
 */
class DefaultMethodsTest {

  @Test
  void olderElectionsHaveNoLocksAndNoVoters() {
    Elections elections = DefaultMethods.of(Elections.class);

    assertThatThrownBy(() -> elections.locks("coins"))
        .isInstanceOf(UnsupportedOperationException.class)
        .hasMessageEndingWith("has no locks.");
    elections
        .observeLocks(usage -> {
          throw new AssertionError(usage);
        })
        .close();
    assertThat(elections.watched("n2")).isEmpty();
    assertThat(elections.voters()).isEmpty();
  }

  @Test
  void anOlderElectionCountsNoRefusedWritesAndHasNoJobs() {
    LeaderElection election = DefaultMethods.of(LeaderElection.class);

    election.reportRefusedWrite();

    assertThat(election.refusedWrites()).isZero();
    assertThatThrownBy(() -> election.jobs(Set.of("report")))
        .isInstanceOf(UnsupportedOperationException.class);
    assertThat(DefaultMethods.of(JobHistory.class).refresh())
        .isCompletedWithValue(Optional.empty());
  }

  @Test
  void olderOperationsHaveNothingPendingAndRefuseToRecoverOrMove() {
    Operations operations = DefaultMethods.of(Operations.class);
    Actor by = new Actor("operator", "test");

    assertThat(operations.voters()).isCompletedWithValue(List.of());
    assertThat(operations.pendingRecovery()).isCompletedWithValue(Optional.empty());
    assertThat(operations.lastRecovery()).isCompletedWithValue(Optional.empty());
    assertThat(operations.pendingMove()).isCompletedWithValue(Optional.empty());
    assertRefused(operations.locks("coins"), "no locks");
    assertRefused(operations.accept(by, true), "no recovery");
    assertRefused(operations.move(by, true, records -> {}), "cannot move");
  }

  @Test
  void anOlderStoreKnowsNoVotersOrAuthorsAndCannotList() throws Exception {
    ElectionBackend store = DefaultMethods.of(ElectionBackend.class);

    assertThat(store.voters()).isCompletedWithValue(List.of());
    assertThat(store.authors(new RecordKey("elections", "ledger"))).isCompletedWithValue(Map.of());
    RecordConnection connection = DefaultMethods.of(RecordConnection.class);
    assertThat(connection.list(10)).isEmpty();
    assertThat(connection.openSessionsAfter("", 10)).isEmpty();
  }

  private static void assertRefused(CompletionStage<?> request, String reason) {
    assertThatThrownBy(() -> request.toCompletableFuture().getNow(null))
        .cause()
        .isInstanceOf(ElectionException.class)
        .hasMessageContaining(reason);
  }
}
