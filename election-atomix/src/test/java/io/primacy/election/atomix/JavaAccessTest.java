package io.primacy.election.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.atomix.AtomixProvider.JavaAccess;
import io.primacy.election.spi.BackendException;
import io.primacy.testing.JavaCommand;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A missing JVM flag causes one error that names the flag, before any Atomix code runs. */
@Tag("service")
final class JavaAccessTest {

  @Test
  void aMissingFlagIsNamed() throws Exception {
    Process process =
        JavaCommand.of(WithoutTheFlag.class).toProcessBuilder().redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertTrue(process.waitFor(30, TimeUnit.SECONDS));
    assertEquals(0, process.exitValue(), said);
    assertThat(said).contains("--add-opens java.base/java.util.concurrent.atomic=ALL-UNNAMED");
  }

  @Test
  void aMissingJdkModuleIsNamed() throws Exception {
    JavaCommand command = JavaCommand.of(WithoutTheFlag.class).options("--limit-modules=java.se");
    Process process = command.toProcessBuilder().redirectErrorStream(true).start();

    assertThat(process.getInputStream().readAllBytes())
        .asString(StandardCharsets.UTF_8)
        .contains("requires jdk.unsupported;");
  }

  @Test
  void theFlagThatAllowsUnsafeIsNamed() throws Exception {
    JavaCommand command =
        JavaCommand.of(WithoutTheFlag.class)
            .options(
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=deny");
    Process process = command.toProcessBuilder().redirectErrorStream(true).start();

    assertThat(process.getInputStream().readAllBytes())
        .asString(StandardCharsets.UTF_8)
        .contains("--sun-misc-unsafe-memory-access=allow");
  }

  @Test
  void theFlagAllowsTwoVoters() {
    JavaAccess.check();
  }

  /** Another process. */
  static final class WithoutTheFlag {

    private WithoutTheFlag() {}

    public static void main(String[] args) {
      try {
        TestVoters.open("client", Map.of("members", "w=127.0.0.1:9"));
        throw new AssertionError("opened");
      } catch (BackendException e) {
        System.out.println(e.getMessage());
      }
    }
  }
}
