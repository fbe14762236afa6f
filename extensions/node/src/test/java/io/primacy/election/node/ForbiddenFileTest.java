package io.primacy.election.node;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Platform;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file that a voter may not read or write is a problem of the setup, and not a bug. */
@Tag("soak")
@Timeout(300)
@NeedsLinux("setpriv")
class ForbiddenFileTest {

  private static final String OVERRIDES = "-dac_override,-dac_read_search";

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "raft, log-dir, entries.raft metadata.raft",
    "atomix, data-dir, election-1.log election.meta election.conf"
  })
  void theVoterNamesTheFile(String store, String setting, String files) throws Exception {
    JavaCommand node = node(store, setting);
    createLog(node);

    for (String name : files.split(" ", -1)) {
      Path file = directory.resolve("n1/log").resolve(name);
      for (String permissions : new String[] {"r--------", "---------"}) {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));

        assertThat(outputOf(node))
            .contains(file.toString(), "exit code 78")
            .doesNotContain("bug", "damaged");
      }
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }
  }

  private String outputOf(JavaCommand node) throws Exception {
    Path output = Files.createTempFile(directory, "output", "");
    Process process = Processes.start(node.toList(), output);
    try {
      await("the process ends").until(() -> !process.isAlive());
    } finally {
      Processes.kill(process);
    }
    return Files.readString(output);
  }

  private JavaCommand node(String store, String setting) throws IOException {
    String settings =
        """
        primacy.election { node = n1, provider = %s, %s { members = "n1=127.0.0.1:%d", %s = "%s" } }
        primacy.elections = [ { name = ledger } ]
        """
            .formatted(
                store, store, FreePorts.inRows(1, 2).get(0), setting, directory.resolve("n1"));
    Path config = Files.writeString(directory.resolve("n1.conf"), settings);
    JavaCommand node =
        JavaCommand.of(Application.class)
            .options(
                "-XX:TieredStopAtLevel=1",
                "-Dprimacy.backends=" + System.getProperty("primacy.backends"),
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED")
            .arguments("run", "--config", config.toString());
    return Platform.isRoot()
        ? node.wrappedIn("setpriv", "--bounding-set=" + OVERRIDES, "--inh-caps=" + OVERRIDES)
        : node;
  }

  /** Never calls {@code System.exit}, so it ends only if a failed start leaves no thread behind. */
  static final class Application {

    private Application() {}

    public static void main(String[] arguments) {
      System.err.println("exit code " + Main.commandLine(arguments).execute(arguments));
    }
  }

  private void createLog(JavaCommand node) throws Exception {
    Path output = directory.resolve("output");
    Process process = Processes.start(node.toList(), output);
    try {
      await("n1 leads")
          .failFast(() -> !process.isAlive())
          .until(() -> Files.readString(output).contains("leads ledger"));
    } finally {
      Processes.kill(process);
    }
  }
}
