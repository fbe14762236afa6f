package io.primacy.election.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Actor;
import io.primacy.election.Directives;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionView.Candidate;
import io.primacy.election.ElectionView.Holder;
import io.primacy.election.Interruptions;
import io.primacy.election.NodeView;
import io.primacy.election.service.internal.LeaderState;
import io.primacy.election.service.internal.Succession;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One decision about who leads, for commands, the status page, HTTP and metrics. */
class LeaderStateTest {

  private static final long NOW = 1_700_000_000_000L;

  /* The record names session 4 of n1, if it names a leader. The lease is 10 s. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # leader | confirmed | session | open  | renewed before | state
          false    | false     | 4       | true  | 0              | NONE
          true     | true      | 4       | true  | 0              | LEADS
          true     | true      | 4       | true  | 9999           | LEADS
          true     | true      | 4       | true  | 10000          | SILENT
          true     | false     | 4       | true  | 0              | TAKES_OVER
          true     | false     | 4       | true  | 10000          | SILENT
          true     | true      | 4       | false | 0              | ENDED
          true     | true      | 5       | true  | 0              | ENDED
          true     | true      | 4       | true  |                | LEADS
          true     | true      |         |       |                | LEADS
          true     | false     |         |       |                | TAKES_OVER
          """)
  void theStateFollowsFromBothRecords(
      boolean leader,
      boolean confirmed,
      Long incarnation,
      Boolean open,
      Long age,
      LeaderState state) {
    Optional<NodeView> session =
        incarnation == null ? Optional.empty() : Optional.of(session("n1", incarnation, open, age));
    assertEquals(state, LeaderState.of(view(leader, confirmed, Directives.NONE), session, NOW));
  }

  @ParameterizedTest
  @CsvSource({"LEADS, n1 leads", "SILENT, 'n1 led, and does not renew its session'"})
  void aStandbyDoesNotNameADeadNodeAsTheLeader(LeaderState leader, String detail) {
    LifecycleState standby =
        new LifecycleState(
            LifecycleState.Phase.STANDBY, OptionalLong.empty(), Instant.EPOCH, "n1 leads");
    Optional<ElectionView> view = Optional.of(view(true, true, Directives.NONE));
    ElectionStatus status = new ElectionStatus("ledger", standby, OptionalLong.empty(), view);
    assertEquals(detail, status.withLeaderState(leader).state().detail());
  }

  @Test
  void onlyLivingCandidatesFollowAndNoneDuringAPause() {
    Map<String, NodeView> sessions =
        Map.of(
            "n1", session("n1", 4, true, 0L),
            "n2", session("n2", 1, true, 20_000L),
            "n3", session("n3", 1, true, 0L));
    assertEquals(List.of("n3"), successors(view(true, true, Directives.NONE), sessions));
    assertEquals(List.of("n1", "n3"), successors(view(false, true, Directives.NONE), sessions));
    assertEquals(List.of(), successors(view(true, true, pause(Optional.empty())), sessions));
    assertEquals(List.of(), successors(view(true, true, pause(Optional.of("n1"))), sessions));
    assertEquals(List.of(), successors(view(true, true, pause(Optional.of("n3"))), sessions));
    assertEquals(List.of("n3"), successors(view(true, true, pause(Optional.of("n2"))), sessions));
  }

  private static List<String> successors(ElectionView view, Map<String, NodeView> sessions) {
    return new Succession(view, sessions, NOW).successors().stream().map(Candidate::node).toList();
  }

  private static Directives pause(Optional<String> node) {
    return Directives.NONE.with(
        Directive.pause(node, Duration.ofMinutes(5), new Actor("alice", "a test"), NOW));
  }

  private static NodeView session(String node, long incarnation, boolean open, Long age) {
    return new NodeView(
        node,
        true,
        1,
        incarnation,
        open,
        Duration.ofSeconds(10),
        age == null ? OptionalLong.empty() : OptionalLong.of(NOW - age),
        Optional.empty(),
        Optional.empty(),
        Map.of(),
        Interruptions.NONE);
  }

  private static ElectionView view(boolean leader, boolean confirmed, Directives directives) {
    return new ElectionView(
        "ledger",
        true,
        1,
        leader ? Optional.of(new Holder("n1", 4)) : Optional.empty(),
        confirmed,
        Optional.empty(),
        List.of(
            new Candidate("n1", 4, 0, true, 1, Map.of()),
            new Candidate("n2", 1, 0, true, 2, Map.of()),
            new Candidate("n3", 1, 0, true, 3, Map.of())),
        directives,
        Optional.empty(),
        List.of(),
        List.of(),
        0);
  }
}
