package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ConfigurationException;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.service.health.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The section {@code primacy.exec}, and the errors of the command that uses it. */
class ExecConfigTest {

  @TempDir private Path directory;

  @Test
  void argumentsCanContainCommas() throws IOException {
    ReadyConfig ready =
        new ReadyConfig(
            Optional.of(8080), Optional.empty(), Optional.empty(), Duration.ofMinutes(1));
    assertEquals(
        new ExecConfig(
            List.of("sh", "-c", "echo a,b"),
            List.of("stop", "5"),
            StopMode.TOGETHER,
            Duration.ofSeconds(1),
            Optional.of(ready),
            Optional.empty(),
            false,
            Set.of()),
        NodeConfig.read(
                file(
                    "exec { command = [sh, -c, \"echo a,b\"], stop-command = [stop, 5],"
                        + " kill-before = 1s, ready.port = 8080 }"))
            .exec());
    assertEquals(Duration.ofSeconds(2), NodeConfig.read(file("")).exec().killBefore());
  }

  @Test
  void onlyThePasswordsOfPrimacyAreWithheldFromTheProgram() throws IOException {
    Map<String, String> all =
        Map.of(
            "PRIMACY_DATABASE_PASSWORD", "a",
            "PRIMACY_KEYSTORE_PASSWORD", "b",
            "PRIMACY_ZOOKEEPER_AUTH", "c",
            "PRIMACY_FROM_PASSWORD", "f",
            "PRIMACY_FROM_DATABASE_PASSWORD", "g",
            "PRIMACY_FROM_KEYSTORE_PASSWORD", "h",
            "PRIMACY_FROM_ZOOKEEPER_AUTH", "i",
            "PRIMACY_REGION", "d",
            "PGPASSWORD", "e");
    Map<String, String> some = new HashMap<>(all);
    NodeConfig.read(file("")).exec().withholdSecrets(some);
    assertEquals(Map.of("PRIMACY_REGION", "d", "PGPASSWORD", "e"), some);
    Map<String, String> everything = new HashMap<>(all);
    NodeConfig.read(file("exec.pass-secrets = true")).exec().withholdSecrets(everything);
    assertEquals(all, everything);
  }

  @Test
  void theUrlLosesItsPasswordAndTheWithheldNamesAreReturned() throws IOException {
    Map<String, String> all =
        Map.of("PRIMACY_URL", "postgres://app:a@db1/shop", "STORE", "b", "OWN", "c");
    Set<String> filled = Set.of("STORE", "PRIMACY_URL", "UNSET");
    Map<String, String> some = new HashMap<>(all);
    ExecConfig withholding = NodeConfig.read(file("")).exec().withSecretVariables(filled);
    assertEquals(List.of("PRIMACY_URL", "STORE"), withholding.withholdSecrets(some));
    assertEquals(Map.of("PRIMACY_URL", "postgres://app@db1/shop", "OWN", "c"), some);

    Map<String, String> everything = new HashMap<>(all);
    ExecConfig passing = NodeConfig.read(file("exec.pass-secrets = true")).exec();
    assertEquals(List.of(), passing.withSecretVariables(filled).withholdSecrets(everything));
    assertEquals(all, everything);
  }

  @Test
  void everyMistakeIsNamed() {
    assertEquals(
        List.of(
            "node.conf:4: primacy.exec.comand is not a setting. Closest: primacy.exec.command.",
            "node.conf:4: primacy.exec.command: write a list, for example [java, -jar, node.jar].",
            "node.conf:4: primacy.exec.ready: write exactly one of port, http and output.",
            "node.conf:4: primacy.exec.kill-before = 7000ms: write 10ms to 4000ms."),
        problems("exec { command = \"java -jar\", comand = x, kill-before = 7s, ready {} }"));
    assertEquals(
        List.of(
            "node.conf:4: primacy.exec.ready.http = 'localhost': write an address, for example"
                + " \"http://127.0.0.1:8080/health\"."),
        problems("exec.ready.http = localhost"));
  }

  @Test
  void theAliveCheckIsPatientByDefault() throws IOException {
    Path file = file("exec.alive { type = script, command = [ping-ledger] }");
    assertEquals(
        new Schedule(Duration.ofSeconds(10), Duration.ofSeconds(9), 6, 1),
        NodeConfig.read(file).exec().alive().orElseThrow().schedule());
  }

  @Test
  void theAliveCheckRefusesWhatWouldHaveNoEffect() {
    assertThat(problems("exec.alive { type = tcp, address = \"127.0.0.1:1\" }"))
        .singleElement()
        .asString()
        .contains(
            "primacy.exec.alive.type = 'tcp' is not a check that notices a hung program", "http");
    assertThat(problems("exec.alive { type = script, command = [ping-ledger], rise = 2 }"))
        .singleElement()
        .asString()
        .contains("primacy.exec.alive.rise is not a setting");
  }

  @Test
  void aProgramThatCannotRunIsRefusedAtTheStart() throws IOException {
    assertRefused("There is no program.", "ledger");
    assertRefused("The program 'jawa' does not exist", "ledger", "--", "jawa", "-jar", "x");
    assertRefused("The file lists the elections ledger.", "leger", "--", "java");
  }

  @Test
  void anUnknownStopModeIsRefused() throws IOException {
    assertEquals(
        List.of("node.conf:4: primacy.exec.stop-mode = 'all': write in-order or together."),
        problems("exec.stop-mode = all"));
    assertRefused(
        "--stop-mode 'all': write in-order or together.",
        "ledger",
        "--stop-mode=all",
        "--",
        "java");
  }

  @Test
  void aProgramNeedsAFixedLease() throws IOException {
    Path config = file("election.timing.lease = auto");
    Answer answer = Commands.run("exec", "--config", "" + config, "ledger", "--", "java");
    assertEquals(2, answer.code());
    assertEquals(
        "'exec' needs a fixed lease, because it kills the program before the lease ends: replace"
            + " primacy.election.timing.lease = auto by a length, for example 10s.",
        answer.err().strip());
  }

  private void assertRefused(String problem, String... arguments) throws IOException {
    List<String> line = new ArrayList<>(List.of("exec", "--config", "" + file("")));
    line.addAll(List.of(arguments));
    Answer answer = Commands.run(line.toArray(String[]::new));
    assertEquals(2, answer.code());
    assertEquals(
        problem, answer.err().substring(0, Math.min(problem.length(), answer.err().length())));
  }

  private List<String> problems(String exec) {
    return assertThrows(ConfigurationException.class, () -> NodeConfig.read(file(exec))).problems();
  }

  private Path file(String exec) throws IOException {
    return Files.writeString(
        directory.resolve("node.conf"),
        """
        primacy {
          election { node = n1, provider = zookeeper, zookeeper.connect = "127.0.0.1:1", timing.lease = 8s }
          elections = [ { name = ledger } ]
          %s
        }
        """
            .formatted(exec));
  }
}
