package io.primacy.election.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.Main;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimeArgumentTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2030-01-02T03:04:00Z",
        "2030-01-02 03:04:00 UTC",
        "2030-01-02 04:04:00 +01:00",
        "2030-01-02 05:04"
      })
  void readsWhatCommandsPrint(String text) {
    assertThat(TimeArgument.parse(text, ZoneId.of("+02:00")))
        .contains(Instant.parse("2030-01-02T03:04:00Z"));
  }

  @Test
  void aTimeFromStatusCanBePastedWithoutQuotes() {
    Instant end = Instant.parse("2030-01-02T03:04:05Z");
    String[] line =
        ("pause ledger --until " + Texts.timestamp(end.toEpochMilli()) + " --reason test")
            .split(" ");
    String pasted =
        Main.commandLine(line).parseArgs(line).subcommand().matchedOptionValue("--until", "");
    assertThat(TimeArgument.parse(pasted, ZoneId.systemDefault())).contains(end);
  }
}
