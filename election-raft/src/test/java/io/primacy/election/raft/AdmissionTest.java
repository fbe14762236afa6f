package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AdmissionTest {

  private static final ClusterId CLUSTER = new ClusterId(7, 1, 1L << 40);

  @TempDir Path log;

  @Test
  void anEmptyCandidateWithALowerRandomTermIsNotAFounder() {
    Admission admission = Admission.load(log);
    admission.recordVote(CLUSTER.term() - 1000);
    admission.recordVote(CLUSTER.term() + 1);

    assertThat(admission.isFounderOf(CLUSTER)).isFalse();
  }

  @Test
  void aVoteInTheFoundingTermMakesAFounderButDoesNotAdmitIt() {
    Admission admission = Admission.load(log);
    admission.recordVote(CLUSTER.term());
    admission.recordVote(CLUSTER.term() + 1);

    assertThat(admission.isFounderOf(CLUSTER)).isTrue();
    assertThat(admission.isAdmitted()).isFalse();
  }
}
