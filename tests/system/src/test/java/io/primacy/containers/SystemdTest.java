package io.primacy.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** systemd runs the unit, and accepts the changes that the documentation recommends. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("containers")
class SystemdTest {

  private static final Path ROOT = Path.of("..", "..");

  /** Its only voter is itself. */
  private static final String NODE =
      """
      primacy {
        election {
          node = n1, provider = raft
          raft { members = "n1=127.0.0.1:%d", log-dir = /var/lib/primacy/log }
        }
        elections = [ { name = ledger } ]
      }
      """;

  @TempDir Path directory;
  private Path program;
  private String unit;

  @BeforeEach
  void install() throws Exception {
    program = Files.writeString(directory.resolve("primacy"), "#!/bin/sh\n");
    assertTrue(program.toFile().setExecutable(true));
    unit = Files.readString(ROOT.resolve("packaging/primacy@.service"));
  }

  @Test
  void theUnitIsValid() throws Exception {
    assertEquals("", problems(unit));
    assertThat(problems(unit.replace("KillMode=", "KilMode="))).contains("Unknown key 'KilMode'");
  }

  @Test
  void theDocumentedChangesAreValid() throws Exception {
    String witness = fragment("docs/operate/install.md", "```ini\n");
    assertEquals("", problems(unit, witness));
    String exec = fragment("docs/start/exec.md", "```ini\n");
    assertThat(exec).contains("Delegate=yes");
    assertEquals("", problems(unit, exec));
  }

  @Test
  void systemdRestartsACrashedNodeAndStopsItInOrder() throws Exception {
    copy("packaging/primacy", "opt/primacy/primacy");
    copy("packaging/launcher.sh", "opt/primacy/launcher.sh");
    copy("extensions/node/target/dist/lib", "opt/primacy/lib");
    copy("extensions/node/target/dist/backends/raft", "opt/primacy/backends/raft");
    write("etc/primacy/n1.conf", NODE.formatted(FreePorts.one()));
    // Without the services of a whole machine.
    String alone = unit.replaceAll("(?m)^(Wants|After)=.*", "");
    write("run/systemd/system/primacy@.service", alone);
    write(
        "run/systemd/system/primacy@.service.d/test.conf",
        """
        [Unit]
        DefaultDependencies=no
        [Service]
        StandardOutput=append:/run/log
        StandardError=append:/run/log
        """);
    Files.createDirectory(directory.resolve("copy"));
    String cgroup =
        run("findmnt", "-nfo", "TARGET", "-t", "cgroup2").strip() + "/" + directory.getFileName();
    Process namespaces =
        new ProcessBuilder(
                "src/test/resources/boot-systemd", cgroup, directory.toRealPath().toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
    try {
      await(namespaces, "cat /run/log", "n1  leads ledger with token");
      inside(namespaces, "kill -KILL $(systemctl show primacy@n1 -P MainPID)");
      await(namespaces, "systemctl show primacy@n1 -P NRestarts", "1");
      await(namespaces, "grep -c ' leads ledger with token' /run/log", "2");

      inside(namespaces, "systemctl stop primacy@n1");

      String end = inside(namespaces, "cat /run/log; systemctl show primacy@n1 -P Result");
      assertThat(end)
          .matches("(?s).* n1  no longer leads ledger .*: closed\n.* n1  closed\nsuccess\n");
      assertThat(end).doesNotContain("from=STANDBY");
    } finally {
      namespaces.destroyForcibly().waitFor();
      run("find", cgroup, "-depth", "-type", "d", "-exec", "rmdir", "{}", ";");
    }
  }

  private void copy(String from, String to) throws Exception {
    Path target = directory.resolve(to);
    Files.createDirectories(target.getParent());
    run("cp", "-r", ROOT.resolve(from).toString(), target.toString());
  }

  private void write(String file, String text) throws Exception {
    Path target = directory.resolve(file);
    Files.createDirectories(target.getParent());
    Files.writeString(target, text);
  }

  private void await(Process namespaces, String command, String expected) throws Exception {
    Await.await(command + " prints " + expected)
        .pollInterval(Duration.ofMillis(200))
        .failFast("systemd has ended, see " + directory, () -> !namespaces.isAlive())
        .until(() -> inside(namespaces, command), output -> output.contains(expected));
  }

  /** The output of a command beside systemd; empty if it does not run yet. */
  private static String inside(Process namespaces, String command) throws Exception {
    Optional<ProcessHandle> systemd = namespaces.children().findFirst();
    return systemd.isEmpty()
        ? ""
        : run(
            "nsenter",
            "-t",
            "" + systemd.get().pid(),
            "-m",
            "-p",
            "-C",
            "-r",
            "-w",
            "sh",
            "-c",
            command);
  }

  private static String run(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return output;
  }

  private static String fragment(String page, String begin) throws Exception {
    String text = Files.readString(ROOT.resolve(page));
    int from = text.indexOf(begin) + begin.length();
    assertThat(from).as(page).isGreaterThanOrEqualTo(begin.length());
    return text.substring(from, text.indexOf("```", from));
  }

  /* What systemd would ignore, or reject when it starts the unit. */
  private String problems(String text, String... changes) throws Exception {
    Path file = directory.resolve("primacy@n1.service");
    Files.writeString(file, here(text));
    Path more = Files.createDirectories(directory.resolve("primacy@n1.service.d"));
    Files.writeString(more.resolve("override.conf"), here(String.join("\n", changes)));
    Path output = directory.resolve("output");
    Process verify =
        new ProcessBuilder("systemd-analyze", "verify", "--man=no", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    int code = verify.waitFor();
    return Files.readString(output) + (code == 0 ? "" : "exit code " + code);
  }

  private String here(String text) {
    return text.replace("/opt/primacy/primacy ", program + " ");
  }
}
