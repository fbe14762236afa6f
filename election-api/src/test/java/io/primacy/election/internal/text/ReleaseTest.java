package io.primacy.election.internal.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.LogCapture;
import java.nio.file.Path;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

final class ReleaseTest {

  @Test
  void theNameComesFromTheRootPomAndIsInTheManual() {
    assertThat(Path.of("../pom.xml"))
        .content()
        .contains("<primacy.release>" + Release.name() + "<");
    assertThat(Path.of("../docs/reference/versions.md"))
        .content()
        .contains("| " + Release.name() + " |");
  }

  @Test
  void aProcessLogsTheReleaseOnce() {
    try (LogCapture log = LogCapture.of(Level.ALL, Release.LOGGER)) {
      Release.setLogsOnOpen(true);
      Release.logOnFirstOpen(() -> "first");
      Release.logOnFirstOpen(() -> "second");

      assertThat(log.messagesAllAt(Level.INFO))
          .containsExactly("Starting Primacy " + Release.name(), "first");
    }
  }
}
