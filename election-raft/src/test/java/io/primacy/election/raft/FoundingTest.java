package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.jgroups.protocols.raft.election.VoteResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FoundingTest {

  /* A voter that has entries but no admission is "late". */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a single voter                   | 1 | empty                               | true
          the first start                  | 3 | empty empty empty                   | true
          the third may have the log       | 3 | empty empty                         | false
          the fifth may have the log       | 5 | empty empty empty empty             | false
          the third may be behind          | 3 | empty empty admitted                | false
          the other two may be behind      | 5 | empty empty empty admitted admitted | false
          interrupted before any commit    | 3 | late empty empty                    | true
          interrupted after a commit       | 3 | admitted late empty                 | true
          the same, but one is missing     | 3 | late empty                          | false
          the others elect without the new | 3 | admitted admitted empty             | false
          """)
  void unadmittedVotesCountOnlyInAFounding(
      String situation, int voterCount, String voters, boolean counts) {
    List<VoteResponse> votes =
        Stream.of(voters.split(" "))
            .map(voter ->
                new VoteResponse(
                    voter.equals("admitted") ? 2 : -2, 1, voter.equals("empty") ? 0 : 1))
            .toList();

    assertThat(Founding.countsAllVotes(votes, voterCount)).as(situation).isEqualTo(counts);
  }
}
