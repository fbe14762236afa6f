package io.primacy.election.service.health.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.spi.Environment;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.BufferedReader;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Suspends and resumes a real process. */
@Timeout(300)
@Tag("service")
class StandstillTest {

  private static final String READY = "ready";

  @Test
  void aProcessThatWasSuspendedIsUnhealthy() throws Exception {
    Process process =
        JavaCommand.of(Stopped.class)
            .toProcessBuilder()
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (BufferedReader output = process.inputReader()) {
      assertEquals(READY, output.readLine());
      Processes.signal("STOP", process.pid());
      TimeUnit.SECONDS.sleep(3);
      Processes.signal("CONT", process.pid());

      String verdict = output.readLine();

      assertThat(verdict).startsWith("the process did not run for ");
    } finally {
      process.destroyForcibly();
    }
  }

  /** Prints the first verdict that is ill. */
  static final class Stopped {

    private Stopped() {}

    public static void main(String[] arguments) throws InterruptedException {
      StallCheck check = StallCheck.started(Environment.system().time(), Duration.ofSeconds(2));
      System.out.println(READY);
      HealthCheck.Result verdict = check.check(Duration.ZERO);
      while (verdict.healthy()) {
        TimeUnit.MILLISECONDS.sleep(100);
        verdict = check.check(Duration.ZERO);
      }
      System.out.println(verdict.detail());
    }
  }
}
