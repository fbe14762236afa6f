package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.raft.AddressConflict.Answer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AddressConflictTest {

  private static final String HOST = "127.0.0.2";
  private static final long END = AddressConflict.TTL.toNanos();

  private final Optional<AddressConflict> seen =
      AddressConflict.afterProbe(Optional.empty(), HOST, Answer.ANOTHER_PROCESS, 0);

  @Test
  void onlyALongSilenceEndsTheConflict() {
    assertThat(AddressConflict.afterProbe(seen, HOST, Answer.NOBODY, END - 1))
        .isPresent()
        .isEqualTo(seen);
    assertThat(AddressConflict.afterProbe(seen, HOST, Answer.NOBODY, END)).isEmpty();
  }

  @Test
  void eachResponseRenewsTheConflict() {
    Optional<AddressConflict> renewed =
        AddressConflict.afterProbe(seen, HOST, Answer.ANOTHER_PROCESS, 1);
    assertThat(AddressConflict.afterProbe(renewed, HOST, Answer.NOBODY, END)).isPresent();
  }

  @Test
  void theConflictEndsWhenTheAddressLeadsToThisProcess() {
    assertThat(AddressConflict.afterProbe(seen, HOST, Answer.THIS_PROCESS, 1)).isEmpty();
  }

  @Test
  void theConflictDoesNotApplyToANewAddress() {
    assertThat(AddressConflict.afterProbe(seen, "127.0.0.3", Answer.NOBODY, 1)).isEmpty();
  }
}
