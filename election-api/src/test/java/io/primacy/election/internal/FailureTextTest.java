package io.primacy.election.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailureTextTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:postgresql://db/ledger?user=a&password=hunter2",
        "amqp://clerk:hunter2@broker/",
        "GET /rates?api_key=hunter2",
        "Authorization: Basic hunter2",
        "sent Bearer hunter2",
        "{\"password\": \"a hunter2\"}",
        "jdbc:oracle:thin:clerk/hunter2@db:1521/x",
        "duplicate key\n  Detail: Key (iban)=(hunter2)"
      })
  void secretsStayOut(String message) {
    String text = FailureText.of(new IllegalStateException("no start", new IOException(message)));

    assertThat(text).contains("no start", "IOException").doesNotContain("hunter2");
    assertThat(FailureText.of(text)).isEqualTo(text);
  }

  @Test
  void aLongMessageLeavesRoomForItsRootCause() {
    String text =
        FailureText.of(
            new IllegalStateException(
                "\ud83d\u001b" + "🙂".repeat(100_000), new IOException("disk full")));

    assertThat(text)
        .endsWith("🙂...; caused by java.io.IOException: disk full")
        .doesNotContain("\u001b");
    assertThat(text.getBytes(UTF_8)).hasSizeLessThanOrEqualTo(240).asString(UTF_8).isEqualTo(text);
  }
}
