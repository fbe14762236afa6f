package io.primacy.election.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.ConfigurationException;
import io.primacy.election.Names;
import io.primacy.election.service.health.CheckConfig;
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
import org.junit.jupiter.params.provider.MethodSource;

/** Values of digits without quotes. HOCON reads them as numbers, which have no leading zeros. */
class WrittenNumbersTest {

  private static final String FILE =
      """
      primacy {
        election {
          node = 007
          namespace = 2024.10
          provider = postgres
          postgres.url = "jdbc:postgresql://127.0.0.1:5432/app"
          postgres.user = 0815
          postgres.password = 00123456
        }
        elections = [ { name = 1.10, attributes { version = 1.10, mode = 0640 } } ]
        exec.command = [/bin/job, --mode, 0640, --api, 1.10, "", "a,b", " x "]
        health.checks.app { type = script, command = [check, 007, "a, b", ""], elections = [1.10] }
      }
      """;

  @TempDir Path directory;

  @Test
  void theOldStoreOfAMoveIsReadLikeAnyOther() throws IOException {
    String old =
        """
        primacy.election.move-from {
          namespace = 2024.10
          provider = postgres
          postgres { url = "jdbc:postgresql://127.0.0.1:5432/old", password = 00123456 }
        }
        """;
    var config = reader(FILE + old).read(false).elections();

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
    NodeConfig config = reader(FILE).read(false);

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
  void namesKeepTheMeaningThatTheyHadInTheFirstRelease() throws IOException {
    NodeConfigReader reader = reader(FILE);
    NodeConfig config = reader.read(false);

    assertEquals("7", config.elections().node());
    assertEquals("2024.1", config.elections().namespace());
    assertEquals(
        List.of("1.1"), config.candidacies().stream().map(CandidacyConfig::election).toList());
    assertEquals(
        List.of(
            warning(3, "primacy.election.node", "007", "7"),
            warning(4, "primacy.election.namespace", "2024.10", "2024.1"),
            warning(10, "primacy.elections[0].name", "1.10", "1.1"),
            warning(12, "primacy.health.checks.app.elections", "1.10", "1.1")),
        reader.warnings());
    assertEquals(Optional.of("007"), config.snapshot().nodeAsWritten());
  }

  @ParameterizedTest
  @MethodSource("io.primacy.election.node.config.FirstReleaseNamesTest#names")
  void eachNameThatIsReadAsAnotherOneIsReported(String written, String read) throws IOException {
    String text = FILE.replace("007", "n").replace("1.10", "n").replace("2024.10", written);
    if (!read.equals("refused")) {
      NodeConfigReader reader = reader(text);
      assertEquals(read, reader.read(false).elections().namespace());
      assertEquals(
          written.equals(read)
              ? List.of()
              : List.of(warning(4, "primacy.election.namespace", written, read)),
          reader.warnings());
    }
    NodeConfigReader quoted = reader(text.replace("= " + written, "= \"" + written + "\""));
    if (Names.isValid(written)) {
      assertEquals(written, quoted.read(false).elections().namespace());
      assertEquals(List.of(), quoted.warnings());
    } else {
      assertThrows(ConfigurationException.class, () -> quoted.read(false));
    }
  }

  @Test
  void quotedNumbersAreReadVerbatimWithoutAWarning() throws IOException {
    NodeConfigReader reader =
        reader(FILE.replaceAll("= (007|2024.10|1.10)", "= \"$1\"").replace("[1.10]", "[\"1.10\"]"));
    NodeConfig config = reader.read(false);

    assertEquals("007", config.elections().node());
    assertEquals("2024.10", config.elections().namespace());
    assertEquals(List.of(), reader.warnings());
  }

  @Test
  void electionsWhoseNamesAreTheSameNumberAreToldApart() throws IOException {
    String two = FILE.replace("{ name = 1.10,", "{ name = 1.1 }, { name = 1.10,");
    ConfigurationException refused =
        assertThrows(ConfigurationException.class, () -> reader(two).read(false));
    assertEquals(
        List.of(
            "node.conf:10: primacy.elections[1].name = '1.1' is listed twice. Without quotes, 1.1"
                + " and 1.10 are the same number: write \"1.1\" and \"1.10\"."),
        refused.problems());
  }

  @Test
  void aNumberIsStillANumber() throws IOException {
    NodeConfigReader reader =
        reader(
            FILE.replace("{ name = 1.10,", "{ name = a, priority = 1e2,").replace("[1.10]", "a"));
    assertEquals(100, reader.read(false).candidacies().get(0).candidacy().priority());
  }

  private static String warning(int line, String key, String written, String number) {
    return "node.conf:%d: %s = %s without quotes is the number %s, and the name is read as such."
            .formatted(line, key, written, number)
        + " To keep it, write \"%s\". To change it to \"%s\", stop all nodes first."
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
