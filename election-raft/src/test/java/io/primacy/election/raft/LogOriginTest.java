package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.stack.Protocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log is written as its id (a letter and the index of its entry) and its commit index. */
final class LogOriginTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          #                                       | voter  | leader | conflict | follows
          the same cluster                        | A1 | 5 | A1 | 9 | false    | true
          the leader has not seen the commit      | A1 | 5 | A1 | 0 | false    | true
          an empty voter                          |    | 0 | A1 | 9 | false    | true
          a founder                               |    | 0 | A1 | 0 | false    | true
          a voter that missed the upgrade         |    | 6 | A7 | 9 | false    | true
          before the upgrade                      |    | 6 |    | 9 | false    | true
          another cluster                         | A1 | 5 | B1 | 9 | true     | false
          only the ids are committed              | A1 | 1 | B1 | 1 | true     | false
          nothing but its id, and an empty leader | A1 | 1 |    | 0 | false    | false
          another cluster is being founded        | A1 | 5 | B1 | 0 | false    | false
          an empty leader                         | A1 | 5 |    | 0 | false    | false
          an old log and a new cluster            |    | 1 | B1 | 9 | true     | false
          an old log and a founding               |    | 1 | B1 | 0 | false    | false
          an old log that is too long for this id |    | 7 | B7 | 9 | true     | false
          """)
  void logsAreComparedByWhatIsCommitted(
      String situation,
      String id,
      long committed,
      String leadersId,
      long leaderCommitted,
      boolean conflict,
      boolean follows) {
    LogOrigin voter = origin(id, committed);
    LogOrigin leader =
        LogOrigin.of(origin(leadersId, leaderCommitted).addTo(new EmptyMessage())).orElseThrow();

    assertThat(voter.conflictsWith(leader)).as(situation).isEqualTo(conflict);
    assertThat(leader.conflictsWith(voter)).as(situation).isEqualTo(conflict);
    assertThat(voter.mayFollow(leader)).as(situation).isEqualTo(follows);
  }

  @ParameterizedTest
  @CsvSource({"A1, true", "B1, false"})
  void onlyMessagesOfTheSameClusterReachRaft(String sendersId, boolean passes) {
    Message message = origin(sendersId, 9).addTo(new EmptyMessage().src(LoneVoter.address("b")));

    assertThat(filter(origin("A1", 5)).up(message)).isSameAs(passes ? message : null);
  }

  @Test
  void aMessageWithoutAnOriginDoesNotReachRaft() {
    assertThat(filter(origin("A1", 5)).up(new EmptyMessage().src(LoneVoter.address("b")))).isNull();
  }

  private static ClusterFilter filter(LogOrigin local) {
    ClusterFilter filter =
        new ClusterFilter(() -> local, new ForeignVoters("a", List.of("a", "b", "c"), () -> local));
    filter.setUpProtocol(
        new Protocol() {
          @Override
          public Object up(Message message) {
            return message;
          }
        });
    return filter;
  }

  private static LogOrigin origin(String id, long committed) {
    return new LogOrigin(
        Optional.ofNullable(id)
            .map(text -> new ClusterId(text.charAt(0), Long.parseLong(text.substring(1)), 1)),
        committed);
  }
}
