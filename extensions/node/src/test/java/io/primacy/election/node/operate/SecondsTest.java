package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecondsTest {

  @ParameterizedTest
  @CsvSource({
    "20, 20000, 20",
    "-1, -1000, -1",
    "2m, 120000, 120",
    "30 seconds, 30000, 30",
    "1500ms, 1500, 2"
  })
  void aBareNumberMeansSeconds(String text, long millis, int seconds) {
    assertThat(Seconds.parse(text)).contains(Duration.ofMillis(millis));
    assertThat(new Seconds().convert(text)).isEqualTo(seconds);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "soon", "1.5", "99999999999", "99999999999h"})
  void anInvalidDurationIsRefused(String text) {
    assertThatThrownBy(() -> new Seconds().convert(text)).hasMessageContaining(Seconds.FORM);
  }
}
