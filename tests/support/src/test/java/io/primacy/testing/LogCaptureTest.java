package io.primacy.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class LogCaptureTest {

  @Test
  void aDisabledLoggerIsCapturedAndItsLevelIsRestored() {
    Logger logger = Logger.getLogger(LogCaptureTest.class.getName());
    logger.setLevel(Level.OFF);
    LogCapture log = LogCapture.of(Level.INFO, LogCaptureTest.class);
    logger.fine("too detailed");
    logger.log(Level.INFO, "{0} leads", "n1");
    logger.warning("the store is slow");
    log.close();

    assertThat(logger.getLevel()).isEqualTo(Level.OFF);
    assertThat(logger.getHandlers()).isEmpty();
    assertThat(log.messages()).containsExactly("n1 leads", "the store is slow");
    assertThat(log.messages(Level.INFO)).containsExactly("n1 leads");
    assertThatThrownBy(() -> log.messagesAllAt(Level.INFO))
        .hasMessageContaining("the store is slow");
  }
}
