package io.primacy.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.StoreRecovery.Policy;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MixedStandbysTest {

  private static final List<String> CONNECTED = List.of("near", "far");

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "near; true",
        "FIRST 1 (near, far); true",
        "*; true",
        "ANY 1 (near, other); true",
        "ANY 1 (near, far); false",
        "2 (near, far); false",
        "''; false"
      })
  void mixedStandbysAreReportedUnlessEveryPromotionWaits(String setting, boolean isMixed) {
    assertThat(MixedStandbys.problem(setting, CONNECTED, Policy.WHEN_SAFE).isPresent())
        .isEqualTo(isMixed);
    assertThat(MixedStandbys.problem(setting, CONNECTED, Policy.MANUAL)).isEmpty();
  }
}
