package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.ConfigurationException;
import io.primacy.election.internal.text.Excerpt;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeConfigTest {

  private static final String GOOD =
      """
      primacy {
        election {
          node = n1
          namespace = demo
          provider = zookeeper
          timing.lease = 3s
          zookeeper.connect = ["127.0.0.1:2181", "127.0.0.1:2182"]
        }
        elections = [ { name = ledger, priority = 10, attributes { rack = r7 } }, { name = b } ]
      }
      """;

  @TempDir Path directory;

  @Test
  void aWholeFileIsRead() throws IOException {
    NodeConfig config = read(GOOD);

    assertEquals("n1", config.elections().node());
    assertEquals("demo", config.elections().namespace());
    assertEquals("zookeeper", config.elections().provider().name());
    assertEquals(Duration.ofSeconds(3), config.elections().timing().lease());
    assertEquals(
        List.of(
            new CandidacyConfig("ledger", new Candidacy(10, true, Map.of("rack", "r7"))),
            new CandidacyConfig("b", Candidacy.plain())),
        config.candidacies());
  }

  @Test
  void failbackCanBeConfigured() throws IOException {
    NodeConfig config =
        read(
            GOOD.replace(
                "{ name = b }", "{ name = b, failback { hold-off = 5m, moves-per-hour = 3 } }"));

    assertEquals(
        new Failback(Duration.ofMinutes(5), 3), config.candidacies().get(1).candidacy().failback());
    assertEquals(Failback.NEVER, config.candidacies().get(0).candidacy().failback());
  }

  @Test
  void theSettingsOfFailbackAreChecked() throws IOException {
    assertEquals(
        List.of(
            "node.conf:9: primacy.elections[0].failback.hold-off = 5ms: write 10ms to 86400s, or"
                + " omit it to disable failback.",
            "node.conf:9: primacy.elections[0].failback.moves-per-hour = 13: write a number from 1"
                + " to 12."),
        problems(
            GOOD.replace(
                "attributes { rack = r7 }", "failback { hold-off = 5ms, moves-per-hour = 13 }")));
  }

  @Test
  void theDocumentedExampleIsValidOnlyOnceItIsEdited() throws IOException {
    String example = Files.readString(Path.of("..", "..", "docs", "examples", "node.conf"));
    String named = example.replace("${PRIMACY_NODE}", "n1");
    String placed = example.replace("${STORE_URL}", "\"jdbc:postgresql://db/app\"");
    assertThat(problems(named)).singleElement().asString().contains("${STORE_URL} has no value");
    assertThat(problems(placed)).singleElement().asString().contains("${PRIMACY_NODE} has no");

    NodeConfig config = read(placed.replace("${PRIMACY_NODE}", "n1"));

    assertEquals("postgres", config.elections().provider().name());
    assertEquals(
        List.of("ledger", "reports"),
        config.candidacies().stream().map(CandidacyConfig::election).toList());
  }

  @Test
  void reservedAttributesAreRefused() throws IOException {
    assertEquals(
        List.of(
            "node.conf:9: primacy.elections[0].attributes.health: Attribute 'health' is written by"
                + " the node itself: choose another name."),
        problems(GOOD.replace("rack = r7", "health = fine")));
  }

  @Test
  void theEnvironmentIsSubstituted() throws IOException {
    NodeConfig config =
        read(GOOD.replace("namespace = demo", "namespace = x${?PATH_THAT_IS_NOT}y"));
    assertEquals("xy", config.elections().namespace());

    String path = Excerpt.of(System.getenv("PATH"));
    List<String> problems = problems(GOOD.replace("namespace = demo", "namespace = ${PATH}"));
    assertThat(problems.get(0))
        .startsWith("node.conf:4: primacy.election.namespace = '" + path + "'");
  }

  @Test
  void allErrorsAreReportedInTheOrderOfTheFile() throws IOException {
    String bad =
        """
        primacy {
          election {
            nod = n1
            provider = zookeeper
            timing.leese = 3s
            zookeeper.conect = "127.0.0.1:2181"
          }
          elections = [
            { nam = ledger, priority = high }
            { name = "a b" }
            { name = b, eligible = maybe }
            { name = b, attributes = 3 }
            [ledger]
          ]
          election.timing.lease = 3
          elektions = []
        }
        prmacy = 1
        """;
    assertEquals(
        List.of(
            "node.conf: primacy.election.node is missing (the name of this node, stable across restarts).",
            "node.conf: primacy.election.zookeeper.connect is missing (the ensemble, as host:port,host:port,"
                + " followed by /path for a chroot).",
            "node.conf:3: primacy.election.nod is not a setting. Closest: primacy.election.node.",
            "node.conf:5: primacy.election.timing.leese is not a setting. Closest: primacy.election.timing.lease.",
            "node.conf:6: primacy.election.zookeeper.conect is not a setting. Closest:"
                + " primacy.election.zookeeper.connect.",
            "node.conf:9: primacy.elections[0].nam is not a setting. Closest:"
                + " primacy.elections[0].name.",
            "node.conf:9: primacy.elections[0].name is missing (the name of the election).",
            "node.conf:9: primacy.elections[0].priority = 'high': write a whole number from -1000 to"
                + " 1000.",
            "node.conf:10: primacy.elections[1].name = 'a b': write 1 to 120 ASCII letters, digits,"
                + " '.', '_' or '-', beginning with a letter or digit.",
            "node.conf:11: primacy.elections[2].eligible = 'maybe': write true or false.",
            "node.conf:12: primacy.elections[3].name = 'b' is listed twice. Remove one of the"
                + " two entries.",
            "node.conf:12: primacy.elections[3].attributes: write an object, for example { rack ="
                + " r7 }.",
            "node.conf:13: primacy.elections[4][0] is not a setting. primacy.elections is a list, with"
                + " keys such as primacy.elections[0].name and primacy.elections[0].priority.",
            "node.conf:15: primacy.election.timing.lease = '3': write a number followed by ms, s, m or h, for"
                + " example 500ms, or auto.",
            "node.conf:16: primacy.elektions is not a setting. Closest: primacy.elections.",
            "node.conf:18: prmacy is not a setting of a node"),
        problems(bad).stream().map(text -> text.replaceFirst("\\. All of those.*", "")).toList());
  }

  @Test
  void missingSectionsAreNamed() throws IOException {
    List<String> problems = problems("");
    assertThat(problems)
        .anyMatch(problem -> problem.startsWith("node.conf: primacy.election.provider is missing"));
    assertThat(problems)
        .contains(
            "node.conf: primacy.elections is missing (the elections of this node): write a list, for"
                + " example [ { name = ledger, priority = 10 } ].");
  }

  @Test
  void aSectionOfTheWrongShapeIsRefused() throws IOException {
    List<String> problems = problems("primacy { election = 5, elections = [] }");
    assertThat(problems)
        .contains("node.conf:1: primacy.election: write an object, primacy.election { ... }.");
    assertThat(problems)
        .contains(
            "node.conf:1: primacy.elections: write a list, for example [ { name = ledger, priority ="
                + " 10 } ].");
  }

  @Test
  void anObjectInPlaceOfAValueIsRefused() throws IOException {
    assertEquals(
        List.of(
            "node.conf:9: primacy.elections[0].priority: write a value, not an object.",
            "node.conf:9: primacy.elections[1].eligible: write a value, not an object."),
        problems(
            GOOD.replace("priority = 10", "priority { n1 = 10 }")
                .replace("{ name = b }", "{ name = b, eligible {} }")));
  }

  @Test
  void aSyntaxErrorNamesItsLine() throws IOException {
    List<String> problems = problems("primacy {\n  election {\n    node = }\n");
    assertEquals(1, problems.size());
    assertThat(problems.get(0)).startsWith("node.conf:3: is not HOCON: ");
  }

  @Test
  void aSyntaxErrorDoesNotPrintWhatMayBeASecret() throws IOException {
    for (String line :
        List.of(
            "password = \"hunter2",
            "password hunter2 }",
            "pass: \"hunter2\" ]",
            "pass = [ab]hunter2",
            "pass = {a=b}hunter2",
            "pass = a,b'hunter2",
            "pass = a[hunter2]b")) {
      String all = String.join("\n", problems("primacy {\n " + line + "\n}\n"));
      assertThat(all).doesNotContain("hunter2");
    }
  }

  @Test
  void aLongNameIsShortened() throws IOException {
    String name = "n".repeat(1_000);
    for (String file :
        List.of(
            GOOD.replace("node = n1", "node = " + name),
            GOOD.replace("provider = zookeeper", "provider = " + name),
            GOOD.replace("node = n1", name + " = n1"),
            GOOD.replace("name = b", "name = " + name),
            GOOD + "primacy.health.checks." + name + " { type = disk }")) {
      String all = String.join("\n", problems(file));
      assertThat(all).contains("(10");
      assertThat(all).doesNotContain("n".repeat(100));
    }
  }

  @Test
  void aFileThatNeverClosesItsBracketsIsRefused() throws IOException {
    for (int depth : List.of(40, 100_000)) {
      String deep = "primacy { election { a = " + "[".repeat(depth) + "]".repeat(depth) + " } }";
      assertEquals(
          List.of(
              "node.conf: the file is nested more than 32 levels deep. Close each bracket where its part ends."),
          problems(deep));
    }
  }

  @Test
  void aSubstitutionWithoutAValueIsNamed() throws IOException {
    assertEquals(
        List.of(
            "node.conf:3: ${NOT_SET_ANYWHERE} has no value. Set it in the environment or in the"
                + " file."),
        problems("primacy {\n  election {\n    node = ${NOT_SET_ANYWHERE}\n  }\n}\n"));
  }

  @Test
  void anUnreadableFileIsReportedWithItsCause() throws IOException {
    Path missing = directory.resolve("nope.conf");
    assertEquals(
        List.of(
            "Configuration file '"
                + missing
                + "' does not exist. Name an existing one with --config."),
        problems(missing));
    assertEquals(
        List.of("Configuration file '" + directory + "' is a directory. Name the file in it."),
        problems(directory));
    Path binary =
        Files.write(directory.resolve("binary.conf"), new byte[] {(byte) 0xff, (byte) 0xfe});
    assertEquals(
        List.of(
            "Configuration file '" + binary + "' is not text in UTF-8 (line 1). Save it as UTF-8."),
        problems(binary));
  }

  private NodeConfig read(String text) throws IOException {
    return NodeConfig.read(Files.writeString(directory.resolve("node.conf"), text));
  }

  private List<String> problems(String text) throws IOException {
    return problems(Files.writeString(directory.resolve("node.conf"), text));
  }

  private static List<String> problems(Path file) {
    return assertThrows(ConfigurationException.class, () -> NodeConfig.read(file)).problems();
  }
}
