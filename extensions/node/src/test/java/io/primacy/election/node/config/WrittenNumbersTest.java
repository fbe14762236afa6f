package io.primacy.election.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ConfigurationException;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.spi.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values of digits without quotes. HOCON reads them as numbers, which have no leading zeros. */
class WrittenNumbersTest {

  private static final String FILE =
      """
      primacy {
        election {
          node = "007"
          namespace = "2024.10"
          provider = postgres
          postgres.url = "jdbc:postgresql://127.0.0.1:5432/app"
          postgres.user = 0815
          postgres.password = 00123456
        }
        elections = [ { name = "1.10", attributes { version = 1.10, mode = 0640 } } ]
        exec.command = [/bin/job, --mode, 0640, --api, 1.10, "", "a,b", " x "]
        health.checks.app { type = script, command = [check, 007, "a, b", ""], elections = ["1.10"] }
      }
      """;

  @TempDir Path directory;

  @Test
  void theOldStoreOfAMoveIsReadLikeAnyOther() throws IOException {
    String old =
        """
        primacy.election.move-from {
          namespace = "2024.10"
          provider = postgres
          postgres { url = "jdbc:postgresql://127.0.0.1:5432/old", password = 00123456 }
        }
        """;
    var config = reader(FILE + old).read().elections();

    var before = config.moveFrom().orElseThrow();
    assertEquals(config.namespace(), before.namespace());
    assertEquals(
        List.of("00123456"),
        before.provider().settings().stream()
            .filter(setting -> setting.name().equals("password"))
            .map(before.settings()::get)
            .toList());
  }

  @Test
  void textKeepsEveryCharacter() throws IOException {
    NodeConfig config = reader(FILE).read();

    assertEquals(Optional.of("0815"), store(config, "user"));
    assertEquals(Optional.of("00123456"), store(config, "password"));
    assertEquals(
        Map.of("version", "1.10", "mode", "0640"),
        config.candidacies().get(0).candidacy().attributes());
    assertEquals(
        List.of("/bin/job", "--mode", "0640", "--api", "1.10", "", "a,b", " x "),
        config.exec().command());
    CheckConfig check = config.checks().get(0);
    assertEquals(
        Optional.of(List.of("check", "007", "a, b", "")),
        check.settings().find(check.type().settings().get(0)));
  }

  @Test
  void eachNameThatHoconWouldChangeIsRefused() {
    String old =
        "primacy.election.move-from { provider = raft, raft { connect = \"a:1\", cluster = 01 } }";

    assertEquals(
        List.of(
            refusal(3, "primacy.election.node", "007", "7"),
            refusal(4, "primacy.election.namespace", "2024.10", "2024.1"),
            refusal(10, "primacy.elections[0].name", "1.10", "1.1"),
            refusal(12, "primacy.health.checks.app.elections[0]", "1.10", "1.1"),
            refusal(14, "primacy.election.move-from.raft.cluster", "01", "1")),
        problems(FILE.replaceAll("\"([\\d.]+)\"", "$1") + old));
  }

  /* Running nodes use the second name, so reading the first instead would elect another leader. */
  @ParameterizedTest
  @CsvSource({
    "007, 7",
    "00, 0",
    "-0, 0",
    "0.0, 0",
    "1., 1",
    "1.0, 1",
    "01.10, 1.1",
    "0.0001, 1.0E-4",
    "0.10000000000000000001, 0.1",
    "1e3, 1000",
    "1e+3, 1000",
    "1e400, Infinity",
    "12345678.90, 1.23456789E7"
  })
  void everyNotationOfANumberIsRefused(String written, String number) {
    assertEquals(
        List.of(refusal(4, "primacy.election.namespace", written, number)),
        problems(FILE.replace("\"2024.10\"", written)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "7",
        "0",
        "1.1",
        "9007199254740993",
        "9223372036854775808",
        "0x1F",
        "1_000",
        "007a",
        "1e",
        "1.10.0",
        "2024-10-01",
        "NaN",
        "true",
        "no",
        "NULL"
      })
  void aNameThatHoconKeepsNeedsNoQuotes(String name) throws IOException {
    assertEquals(name, reader(FILE.replace("\"2024.10\"", name)).read().elections().namespace());
  }

  @Test
  void aNumberIsStillANumber() throws IOException {
    NodeConfigReader reader = reader(FILE.replace("attributes", "priority = 1e2, attributes"));
    assertEquals(100, reader.read().candidacies().get(0).candidacy().priority());
  }

  private List<String> problems(String text) {
    return assertThrows(ConfigurationException.class, () -> reader(text).read()).problems();
  }

  private static String refusal(int line, String key, String written, String number) {
    return "node.conf:%d: %s = %s without quotes is the number %s."
            .formatted(line, key, written, number)
        + " Write \"%s\" if running nodes use that name, and otherwise \"%s\"."
            .formatted(number, written);
  }

  private static Optional<?> store(NodeConfig config, String name) {
    Setting<?> setting =
        config.elections().provider().settings().stream()
            .filter(each -> each.name().equals(name))
            .findFirst()
            .orElseThrow();
    return config.elections().settings().find(setting);
  }

  private NodeConfigReader reader(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("node.conf"), text);
    return new NodeConfigReader(file);
  }
}
