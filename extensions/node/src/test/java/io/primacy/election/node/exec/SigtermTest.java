package io.primacy.election.node.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.JavaCommand;
import io.primacy.testing.NeedsLinux;
import io.primacy.testing.Platform;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsLinux("setpriv")
final class SigtermTest {

  @Test
  void aProcessThatGetsTheSignalOrHasEndedCausesNoWarning() throws Exception {
    List<String> warnings = new ArrayList<>();
    Sigterm sigterm = new Sigterm(warnings::add);
    Process program = new ProcessBuilder("cat").start();

    sigterm.sendToMain(program);
    assertThat(program.waitFor()).isEqualTo(143);
    sigterm.sendToMain(program);
    sigterm.send(program.toHandle());

    assertThat(warnings).isEmpty();
  }

  @Test
  @Tag("service")
  void aProcessOfAnotherUserCausesOneWarning(@TempDir Path directory) throws IOException {
    Platform.require(System.getProperty("user.name").equals("root"), "root");
    Path log = directory.resolve("log");

    Processes.run(
        JavaCommand.of(Node.class)
            .wrappedIn("setpriv", "--bounding-set=-kill", "--inh-caps=-kill")
            .toList(),
        log);

    assertThat(Files.readAllLines(log))
        .filteredOn(line -> line.contains("Cannot send SIGTERM"))
        .satisfiesExactly(
            line -> assertThat(line).startsWith("main: ").contains("CAP_KILL", "ProtectProc"),
            line -> assertThat(line).startsWith("child: "));
  }

  static final class Node {

    private Node() {}

    public static void main(String[] arguments) throws IOException {
      Process program =
          new ProcessBuilder("setpriv", "--reuid=4711", "sh", "-c", "echo; read -r end").start();
      assertThat(program.getInputStream().read()).isEqualTo('\n'); // It has changed its user.
      Sigterm sigterm = new Sigterm(text -> System.out.println("main: " + text));
      sigterm.sendToMain(program);
      sigterm.send(program.toHandle());
      new Sigterm(text -> System.out.println("child: " + text)).send(program.toHandle());
    }
  }
}
