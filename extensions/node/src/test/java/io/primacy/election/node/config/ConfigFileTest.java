package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.primacy.election.service.health.JdbcAccess;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.embedded.VoterSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {

  private static final String HOCON =
      """
      primacy.election { node = big, provider = zookeeper, zookeeper.connect = "127.0.0.1:1" }
      primacy.elections = [ { name = ledger } ]
      """;
  private static final String PROPERTIES =
      """
      primacy.election.node = big
      primacy.election.provider = zookeeper
      primacy.election.zookeeper.connect = 127.0.0.1:1
      primacy.elections[0].name = ledger
      """;

  private static final String VOTERS =
      """
      primacy.election.node = a
      primacy.election.provider = raft
      primacy.election.raft.members = a=127.0.0.1:1,b=127.0.0.1:3
      """;

  @TempDir Path directory;

  @Test
  void onlyTheSubstitutionsThatOurKeysNeedAreResolved() throws IOException {
    CommandConfig config =
        read(
            "app.conf",
            HOCON
                + """
                app { name = pay, password = ${NOT_SET_ANYWHERE}, plugins = ${app.plugins} [a] }
                pool = ${reference.pool} { size = 3 }
                http.port = 80
                primacy.election.namespace = ${app.name}
                primacy.election.namespace = ${primacy.election.namespace}-${primacy.election.node}
                primacy.election.namespace = ${?NOT_SET_ANYWHERE}
                primacy.elections += reports
                """);

    assertThat(config.store().namespace()).isEqualTo("pay-big");
    assertThat(config.elections()).containsExactly("ledger", "reports");
    assertThatThrownBy(() ->
            read("app.conf", HOCON + "a = ${NOT_SET_ANYWHERE}\nprimacy.election.namespace = ${?a}"))
        .hasMessageStartingWith("app.conf:3: ${NOT_SET_ANYWHERE} has no value");
  }

  @Test
  void ourWholeSectionCanBeASubstitution() throws IOException {
    assertThat(
            read(
                    "app.conf",
                    "shared {" + HOCON + "}\nprimacy = ${shared.primacy} { election.node = small }")
                .node())
        .contains("small");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "election.namespace",
        "election.zookeeper.root",
        "prmacy.election.namespace",
        "Election.Namespace",
        "app.primacy.election.namespace",
        "PRIMACY_ELECTION_NAMESPACE",
        "primacy.namespace"
      })
  void aMisplacedKeyIsReportedWithItsLine(String key) {
    assertThatThrownBy(() -> read("app.conf", HOCON + key + " = a"))
        .hasMessageStartingWith("app.conf:3: " + key);
    assertThatThrownBy(() -> read("app.properties", PROPERTIES + key + " = a"))
        .hasMessageStartingWith("app.properties:5: " + key);
  }

  @Test
  void aNodeAndAWitnessRefuseTheApplicationsKeys() throws IOException {
    Path file = Files.writeString(directory.resolve("app.conf"), HOCON + "election.day = monday");

    assertThat(CommandConfig.read(file).node()).contains("big");
    assertThatThrownBy(() -> NodeConfig.read(file))
        .hasMessageContaining("election.day is not a setting");
    assertThatThrownBy(() -> NodeConfig.WitnessConfig.read(file))
        .hasMessageContaining("election.day is not a setting");
  }

  @Test
  void aCommandUsesTheNamespaceInWhichTheApplicationRuns() throws IOException {
    assertThat(
            read("a.properties", "\uFEFFprimacy.election.namespace = pay\n" + PROPERTIES)
                .store()
                .namespace())
        .isEqualTo("pay");
    assertThat(read("a.properties", "\uFEFF" + PROPERTIES).node()).contains("big");
    assertThat(
            read("a.properties", PROPERTIES + "spring.application.name = pay").store().namespace())
        .isEqualTo("pay");
  }

  @Test
  void aCommandIsOnlyAClientAndNeedsNoDriverForHealthChecks() throws IOException {
    CommandConfig config =
        read(
            "app.conf",
            HOCON + "primacy.health.checks.db { type = jdbc, url = \"jdbc:other:ledger\" }");

    assertThat(config.store().backendContext(Environment.system()).clientOnly()).isTrue();
  }

  @Test
  void propertiesMayBeInLatin1ButNotMalformed() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("a.properties"),
            PROPERTIES + "city = Zürich",
            StandardCharsets.ISO_8859_1);

    assertThat(CommandConfig.read(file).elections()).containsExactly("ledger");
    assertThatThrownBy(() -> read("a.properties", PROPERTIES + "home = C:\\users"))
        .hasMessageContaining("For a backslash, write two");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# primacy { }",
        "primacy.elections.0.attributes.a={x",
        "primacy.candidate=true",
        "primacy.lockRegistry=true",
        "primacy.test.isolated=false",
        "test.primacy.election.timing.lease=1s",
        "election.node=other",
        "database.servers.a.url=a",
        "health.checks.a.type=ping",
        "elections[0].name=mayor",
        "PRIMACY_OPTS=a",
        "primacy.elections[0].attributes.host=${HOSTNAME}",
        "%dev.primacy.election.namespace=dev"
      })
  void validPropertiesAreAccepted(String line) throws IOException {
    assertThat(read("a.properties", PROPERTIES + line).store().namespace()).isEqualTo("default");
  }

  @Test
  void oneKeyOfAMergedObjectNeedsNoOther() throws IOException {
    String text =
        "base.home = ${NOT_SET_ANYWHERE}\napp = ${base} { name = shop }\nprimacy.election.namespace = ${app.name}";

    assertThat(read("a.conf", HOCON + text).store().namespace()).isEqualTo("shop");
  }

  @Test
  void aByteOrderMarkDoesNotHideThatTwoVotersAreAllowed() throws IOException {
    CommandConfig config =
        read("a.properties", "\uFEFFprimacy.election.raft.allow-two-voters=true\n" + VOTERS);

    assertThat(config.store().settings().get(VoterSettings.ALLOW_TWO_VOTERS)).isTrue();
  }

  @Test
  void aWitnessReadsProperties() throws IOException {
    assertThat(NodeConfig.WitnessConfig.read(properties(VOTERS)).elections().node()).isEqualTo("a");
  }

  @Test
  void aReloadReadsProperties() throws IOException {
    NodeConfig before = NodeConfig.read(properties("\uFEFF" + PROPERTIES));
    properties(PROPERTIES + "primacy.elections[0].priority = 7");

    assertThat(ConfigChange.between(before, before.reload()).descriptions())
        .containsExactly("ledger.priority was 0 and is 7");
  }

  @ParameterizedTest
  @CsvSource({
    "ledger.url = http://db, an application's file",
    "spring.application.name = pay, an application's file",
    "primacy.candidate = false, an application's file",
    "primacy.elections[0].priority = a:b, priority",
    "primacy.exec.command = sleep 5, primacy.exec.command[0] = "
  })
  void aNodeExplainsWrongPropertiesWithoutAdvisingQuotes(String line, String message) {
    assertThatThrownBy(() -> NodeConfig.read(properties(PROPERTIES + line)))
        .hasMessageStartingWith("a.properties:5: ")
        .hasMessageContaining(message)
        .hasMessageNotContainingAny("quotes", "HOCON");
  }

  @Test
  void theExtensionDecidesTheFormat() throws IOException {
    String text =
        """
        primacy.election.namespace=2024.10
        primacy.election.provider=zookeeper
        primacy.election.zookeeper.connect=127.0.0.1
        """;

    assertThat(read("a.PROPERTIES", text).store().namespace()).isEqualTo("2024.10");
    assertThatThrownBy(() -> read("a.conf", text)).hasMessageContaining("the number 2024.1.");
  }

  @ParameterizedTest
  @ValueSource(strings = {HOCON, "primacy {\n}", "include \"site.conf\"\n" + PROPERTIES})
  void hoconInAPropertiesFileIsRefused(String text) {
    assertThatThrownBy(() -> read("a.properties", text))
        .hasMessageStartingWith("a.properties:1: this line is HOCON");
  }

  @Test
  void aSectionInsideAnotherKeyIsRefused() {
    assertThatThrownBy(() -> read("a.conf", "app {" + HOCON + "}"))
        .hasMessageContaining("a.conf:1: app.primacy.election.node");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          election.raft.log-dir | "/hidden"                | quotes
          election.raft.log-dir | ${DATA}/hidden           | was not replaced
          election.raft.log-dir | $HOME/hidden             | no shell
          election.raft.log-dir | hidden # comment         | comment
          election.raft.log-dir | hidden\u00A0            | U+00A0
          election.raft.cluster | hidden ! old             | comment
          election.raft.log-dir | hidden,                  | comma
          election.raft.log-dir | /a"hidden"               | quotes
          election.raft.tls-keystore-password | "hidden"   | quotes
          election.raft.tls-keystore-password | "hidden"${A} | quotes
          election.namespace    | hidden // old            | comment
          election.raft.tls-keystore-password | ${hidden}  | was not replaced
          """)
  void whatPropertiesTakeLiterallyIsRefusedWithoutTheValue(String key, String value, String cure)
      throws IOException {
    Path file = properties(VOTERS + "primacy." + key + " = " + value + "\nprimacy.elections = a");

    for (ThrowingCallable reading :
        List.<ThrowingCallable>of(() -> NodeConfig.read(file), () -> CommandConfig.read(file))) {
      assertThatThrownBy(reading)
          .hasMessageContainingAll("a.properties:4: primacy." + key + ": ", cure)
          .hasMessageNotContaining("hidden");
    }
  }

  @Test
  void aCommandRefusesAnInvisibleCharacterInSpringsName() {
    assertThatThrownBy(() -> read("a.properties", PROPERTIES + "spring.application.name = a\u00A0"))
        .hasMessageContainingAll("a.properties:5: spring.application.name", "U+00A0");
  }

  @Test
  void onlyChosenNamesKeepTheirCaseAndOnlyPasswordsAndArgumentsTheirSpaces() throws Exception {
    String text =
        PROPERTIES
            + """
            PRIMACY.ELECTION.ZOOKEEPER.CLIENT.zookeeper.ssl.keyStore.type = JKS
            PRIMACY.ELECTIONS[0].ATTRIBUTES.Rack = R7
            Primacy.Exec.Command[0] = while ! true; do :; done # ${A}
            Primacy.Health.Checks.Main.Type = jdbc
            Primacy.Health.Checks.Main.Url = jdbc:postgresql://a/b
            Primacy.Health.Checks.Main.User = App
            Primacy.Health.Checks.Main.Password = Se # cret
            Primacy.Health.Checks.Main.Properties.ApplicationName = Check
            Primacy.Health.Checks.Main.Properties.sslPassword = Key
            """;

    NodeConfig config = NodeConfig.read(properties(text.replace("\n", " \r\n")));

    assertThat(config.elections().toString()).contains("client.zookeeper.ssl.keyStore.type");
    assertThat(config.candidacies().get(0).candidacy().attributes())
        .isEqualTo(Map.of("Rack", "R7"));
    assertThat(config.exec().command()).containsExactly("while ! true; do :; done # ${A} ");
    assertThat(config.checks().get(0).name()).isEqualTo("Main");
    assertThat(JdbcAccess.of(config.checks().get(0).settings()))
        .isEqualTo(
            new JdbcAccess(
                "jdbc:postgresql://a/b",
                Optional.of("App"),
                Optional.of("Se # cret "),
                Map.of("ApplicationName", "Check", "sslPassword", "Key ")));
  }

  private Path properties(String text) throws IOException {
    return Files.writeString(directory.resolve("a.properties"), text);
  }

  private CommandConfig read(String name, String text) throws IOException {
    return CommandConfig.read(Files.writeString(directory.resolve(name), text));
  }
}
