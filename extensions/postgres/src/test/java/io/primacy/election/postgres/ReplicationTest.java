package io.primacy.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReplicationTest {

  private static final int VERSION = 180_000;

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "near;                near;     true",
        "\"Near\";            near;     true",
        "FIRST 1 (me, near);  near;     true",
        "ANY 1 (near, far);   near far; true",
        "any 1(near, far);    near;     true",
        "2 (near, far);       near far; true",
        "near;                near far; false",
        "near;                near near; false",
        "FIRST 1 (near, far); near far; false",
        "ANY 1 (near, other); near far; false",
        "*;                   near;     false",
        "ANY 1 (*);           near far; false",
        "ANY 1 (near, cdc);   near;     false",
        "'';                  near;     false"
      })
  void aFailoverIsLosslessOnlyIfCommitsWaitForNamedStandbysAndNoneIsLeftOut(
      String setting, String standbys, boolean isLossless) {
    var replication =
        new Replication(setting, List.of(standbys.split(" ")), List.of("cdc"), VERSION, true);

    assertThat(replication.isLossless()).isEqualTo(isLossless);
  }

  @ParameterizedTest
  @CsvSource({"170004, 17.5", "160008, 16.9", "150012, 15.13", "140000, 14.18"})
  void aVersionThatConfirmsCommitsWithoutItsStandbyProvesNothing(int version, String correct) {
    Replication replication = new Replication("a", List.of("a"), List.of(), version, true);

    assertThat(replication.isLossless()).isFalse();
    assertThat(replication.doubt().orElseThrow()).contains("to " + correct + " or");
  }

  @ParameterizedTest
  @CsvSource({"a, 170005", "a, 140018", "a, 180000", "'', 170004"})
  void otherVersionsAreNotReported(String setting, int version) {
    assertThat(new Replication(setting, List.of("a"), List.of(), version, true).doubt()).isEmpty();
  }

  @Test
  void standbysThatTheRoleCannotSeeProveNothing() {
    Replication hidden = new Replication("ANY 1 (a, b)", List.of(), List.of(), VERSION, false);

    assertThat(hidden.isLossless()).isFalse();
    assertThat(hidden.doubt().orElseThrow()).contains("pg_stat_replication");
  }
}
