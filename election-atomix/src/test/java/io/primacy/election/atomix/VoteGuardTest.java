package io.primacy.election.atomix;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.atomix.cluster.MemberId;
import org.junit.jupiter.api.Test;

/** A voter votes for at most one candidate per term, even if Atomix forgets the vote. */
final class VoteGuardTest {

  private static final MemberId A = MemberId.from("a");
  private static final MemberId B = MemberId.from("b");

  private final VoteGuard voteGuard = new VoteGuard(4);

  @Test
  void onlyOneCandidateGetsTheVoteInATerm() {
    assertTrue(voteGuard.tryReserve(5, A));
    assertTrue(voteGuard.tryReserve(5, A));
    assertFalse(voteGuard.tryReserve(5, B));
    assertTrue(voteGuard.tryReserve(6, B));
    assertFalse(voteGuard.tryReserve(5, A));
  }

  @Test
  void noVoteIsGrantedInATermThatAnEarlierRunMayHaveVotedIn() {
    assertFalse(voteGuard.tryReserve(4, A));
    voteGuard.forbidTermsUpTo(8);
    assertFalse(voteGuard.tryReserve(8, A));
    assertTrue(voteGuard.tryReserve(9, A));
  }

  @Test
  void onlyTheLeaderGetsTheVoteInATermThatHasOne() {
    voteGuard.recordLeader(7, A);
    assertFalse(voteGuard.tryReserve(7, B));
    assertTrue(voteGuard.tryReserve(7, A));
  }

  @Test
  void aReleasedVoteCanGoToAnotherCandidate() {
    assertTrue(voteGuard.tryReserve(5, A));
    voteGuard.release(5, A);
    assertTrue(voteGuard.tryReserve(5, B));
    voteGuard.release(5, A);
    assertFalse(voteGuard.tryReserve(5, A));
  }

  @Test
  void nothingFromAnEarlierTermChangesTheVote() {
    assertTrue(voteGuard.tryReserve(7, A));

    assertFalse(voteGuard.tryReserve(6, A));
    voteGuard.release(6, A);
    voteGuard.recordLeader(6, B);

    assertFalse(voteGuard.tryReserve(7, B));
  }

  @Test
  void aLeaderDoesNotTakeAVoteThatWasCast() {
    assertTrue(voteGuard.tryReserve(5, A));

    voteGuard.recordLeader(5, B);

    assertFalse(voteGuard.tryReserve(5, B));
  }

  @Test
  void aForbiddenTermStaysForbidden() {
    voteGuard.forbidTermsUpTo(2);

    assertFalse(voteGuard.tryReserve(3, A));
  }
}
