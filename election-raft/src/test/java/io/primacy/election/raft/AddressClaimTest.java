package io.primacy.election.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.raft.AddressClaim.Answer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class AddressClaimTest {

  private static final String HOST = "127.0.0.2";
  private static final long END = AddressClaim.TTL.toNanos();

  private final Optional<AddressClaim> seen =
      AddressClaim.afterProbe(Optional.empty(), HOST, Answer.ANOTHER_PROCESS, 0);

  @Test
  void onlyALongSilenceEndsTheClaim() {
    assertThat(AddressClaim.afterProbe(seen, HOST, Answer.NOBODY, END - 1))
        .isPresent()
        .isEqualTo(seen);
    assertThat(AddressClaim.afterProbe(seen, HOST, Answer.NOBODY, END)).isEmpty();
  }

  @Test
  void eachResponseRenewsTheClaim() {
    Optional<AddressClaim> renewed = AddressClaim.afterProbe(seen, HOST, Answer.ANOTHER_PROCESS, 1);
    assertThat(AddressClaim.afterProbe(renewed, HOST, Answer.NOBODY, END)).isPresent();
  }

  @Test
  void theClaimEndsWhenTheAddressLeadsToThisProcess() {
    assertThat(AddressClaim.afterProbe(seen, HOST, Answer.THIS_PROCESS, 1)).isEmpty();
  }

  @Test
  void theClaimDoesNotApplyToANewAddress() {
    assertThat(AddressClaim.afterProbe(seen, "127.0.0.3", Answer.NOBODY, 1)).isEmpty();
  }
}
