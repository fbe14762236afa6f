package io.primacy.election.spi.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VoterAddressTest {

  @ParameterizedTest
  @CsvSource({
    "db1:7800, db1",
    "my_db-1.example.org.:7800, my_db-1.example.org.",
    "müller:7800, müller",
    "127.0.0.1:7800, 127.0.0.1",
    "[::1]:7800, ::1",
    "::1:7800, ::1",
    "[fe80::1%eth0]:7800, fe80::1%eth0",
    "' db1 : 7800 ', db1"
  })
  void aHostIsANameOrAnAddress(String written, String host) {
    assertEquals(new VoterAddress("n1", host, 7800), VoterAddress.parse("n1=" + written));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://db1:7800",
        "db1:7800:7801",
        "db 1:7800",
        "\"db1\":7800",
        "$HOST:7800",
        ":7800",
        "db1:0",
        "db1"
      })
  void aMalformedAddressIsRefused(String written) {
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> VoterAddress.parse("n1=" + written));
    assertThat(refused.getMessage()).startsWith("write host:port, not ");
  }

  @Test
  void aLongTextIsNotRepeatedInTheMessage() {
    String text = "a".repeat(300_000);
    String shown = "a".repeat(60) + "... (300000 characters)";

    assertEquals(
        "write id=host:port, not " + shown,
        assertThrows(IllegalArgumentException.class, () -> VoterAddress.parse(text)).getMessage());
    assertEquals(
        "write host:port, not " + shown,
        assertThrows(IllegalArgumentException.class, () -> VoterAddress.at("n1", text))
            .getMessage());
  }
}
