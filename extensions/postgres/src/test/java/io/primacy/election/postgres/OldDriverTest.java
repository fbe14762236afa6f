package io.primacy.election.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.spi.BackendException;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store with a driver that it cannot use, which Maven copies with -Dsoak. */
@Tag("soak")
final class OldDriverTest {

  static final class Application {
    public static void main(String[] arguments) {
      try {
        Nodes.open("n1", "jdbc:postgresql://127.0.0.1:1/unused").close();
      } catch (BackendException e) {
        System.out.println(e.getMessage());
      }
    }
  }

  @Test
  void theStartFailsAndNamesBothVersions(@TempDir Path directory) throws IOException {
    Path driver = Path.of("target/old-driver/postgresql.jar").toAbsolutePath();
    Path log = directory.resolve("log");

    Processes.run(
        JavaCommand.of(Application.class)
            .classPath(driver + File.pathSeparator + System.getProperty("java.class.path"))
            .toList(),
        log);

    assertThat(log).content().contains("has pgJDBC 42.7.5, but this store needs 42.7.6 or later");
  }
}
