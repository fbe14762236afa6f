package io.primacy.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProcessesTest {

  @Test
  void aSignalReachesARunningProcessAndFailsAfterItsEnd(@TempDir Path directory) throws Exception {
    Process process = Processes.start(List.of("sleep", "120"), directory.resolve("log"));
    try {
      Processes.signal("TERM", process.pid());

      assertThat(process.waitFor()).isEqualTo(128 + 15);
      // Signal 0 is harmless if another process has been given the same id.
      assertThatIOException()
          .isThrownBy(() -> Processes.signal("0", process.pid()))
          .withMessage("kill -0 %d failed", process.pid());
    } finally {
      Processes.kill(process);
    }
  }
}
