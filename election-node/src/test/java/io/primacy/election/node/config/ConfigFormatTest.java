package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.embedded.VoterSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class ConfigFormatTest {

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

  private static final String BOTH_FORMATS =
      """
      primacy.election.node = big
      primacy.election.namespace = 2024.10
      primacy.election.provider = zookeeper
      primacy.election.zookeeper.connect = 127.0.0.1
      """;
  private static final String VOTERS =
      """
      primacy.election.node = a
      primacy.election.provider = raft
      primacy.election.raft.members = a=127.0.0.1:1,b=127.0.0.1:3
      """;

  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @TempDir Path directory;

  @BeforeEach
  void captureLog() {
    log.start();
    root.addAppender(log);
  }

  @AfterEach
  void releaseLog() {
    root.detachAppender(log);
  }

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
        .hasMessageContaining("election is not a setting");
    assertThatThrownBy(() -> NodeConfig.WitnessConfig.read(file))
        .hasMessageContaining("election is not a setting");
  }

  @Test
  void aNodesHoconIsReadWhateverItIsCalled() throws IOException {
    String text =
        "primacy.election.provider = \"zookeeper\"\nprimacy.election.zookeeper.connect = \"127.0.0.1:1\"";

    assertThat(read("node.properties", text).store().provider().name()).isEqualTo("zookeeper");
    assertThatThrownBy(() -> read("node.properties", HOCON + "primacy.http.port = 0"))
        .hasMessageStartingWith("node.properties:3: primacy.http.port");
  }

  @Test
  void aCommandUsesTheNamespaceInWhichTheApplicationRuns() throws IOException {
    assertThat(
            read("a.properties", "\uFEFFprimacy.election.namespace = pay\n" + PROPERTIES)
                .store()
                .namespace())
        .isEqualTo("default");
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
        "%dev.primacy.election.namespace=dev"
      })
  void validPropertiesAreAccepted(String line) throws IOException {
    assertThat(read("a.properties", PROPERTIES + line).store().namespace()).isEqualTo("default");
  }

  @Test
  void aProfileOnlyGetsAWarningUnlessItHoldsEverything() throws IOException {
    read("a.conf", HOCON + "test { primacy.election.namespace = a }");

    assertThat(warnings()).singleElement().asString().contains("a.conf:3: test.primacy");
    assertThatThrownBy(() -> read("a.conf", "app {" + HOCON + "}"))
        .hasMessageContaining("a.conf:1: app.primacy.election.node");
  }

  @Test
  void oneKeyOfAMergedObjectNeedsNoOther() throws IOException {
    String text =
        "base.home = ${NOT_SET_ANYWHERE}\napp = ${base} { name = shop }\nprimacy.election.namespace = ${app.name}";

    assertThat(read("a.conf", HOCON + text).store().namespace()).isEqualTo("shop");
  }

  @Test
  void aFileThatIsValidInBothFormatsGetsAdviceForBoth() throws IOException {
    String text =
        """
        primacy.election.namespace=2024.10
        primacy.election.provider=zookeeper
        primacy.election.zookeeper.connect=127.0.0.1
        """;

    assertThat(read("a.properties", text).store().namespace()).isEqualTo("2024.1");
    assertThat(read("a.properties", text + "! properties").store().namespace())
        .isEqualTo("2024.10");
    assertThat(warnings()).singleElement().asString().contains("'! properties'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"/hidden\"", "${DATA}/hidden", "hidden # comment"})
  void syntaxInADirectoryGetsAWarningWithoutTheValue(String value) throws IOException {
    read("a.properties", VOTERS + "primacy.election.raft.log-dir=" + value);

    assertThat(warnings())
        .singleElement()
        .asString()
        .contains("raft.log-dir", "literally")
        .doesNotContain("hidden");
  }

  @Test
  void aByteOrderMarkDoesNotHideThatTwoVotersAreAllowed() throws IOException {
    CommandConfig config =
        read("a.properties", "\uFEFFprimacy.election.raft.allow-two-voters=true\n" + VOTERS);

    assertThat(config.store().settings().get(VoterSettings.ALLOW_TWO_VOTERS)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"primacy.elections[0].name = ledger, 2024.10", "primacy.elections = ledger, 2024.1"})
  void aNodeAndItsCommandsReadTheSameNames(String line, String namespace) throws IOException {
    Path file = properties(BOTH_FORMATS + line);

    assertThat(NodeConfig.read(file).elections().namespace()).isEqualTo(namespace);
    assertThat(CommandConfig.read(file).store().namespace()).isEqualTo(namespace);
    assertThat(warnings()).noneMatch(warning -> warning.contains("\""));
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

  @Test
  void aReloadNoticesThatAnotherFormatChangesAName() throws IOException {
    NodeConfig before = NodeConfig.read(properties(BOTH_FORMATS + "primacy.elections = ledger"));
    properties(BOTH_FORMATS + "primacy.elections[0].name = ledger");

    assertThatThrownBy(() -> ConfigChange.between(before, before.reload()))
        .hasMessageContaining("namespace was 2024.1 and is 2024.10");
  }

  @Test
  void aMissingVariableDoesNotTurnHoconIntoProperties() throws IOException {
    Path file =
        properties(
            BOTH_FORMATS
                + "primacy.elections = ledger\nprimacy.election.zookeeper.root = /${NOT_SET_ANYWHERE}");

    assertThatThrownBy(() -> NodeConfig.read(file)).hasMessageContaining("has no value");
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

  @ParameterizedTest
  @ValueSource(
      strings = {
        "primacy.election.zookeeper.root = /hidden   # from the administrator",
        "primacy.election.zookeeper.auth = a:hidden ! old",
        "primacy.elections[0].attributes.site = hidden // north",
        "primacy.exec.command[0] = hidden # the server"
      })
  void aNodeAndItsCommandsWarnAboutACommentInAValue(String line) throws IOException {
    NodeConfig.read(properties(PROPERTIES + line));
    read("a.properties", PROPERTIES + line);

    assertThat(warnings())
        .hasSize(2)
        .allSatisfy(warning ->
            assertThat(warning)
                .contains("a.properties:5", line.split(" ", 2)[0], "comment")
                .doesNotContain("hidden"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "primacy.election.zookeeper.auth = a:sec#ret!",
        "primacy.elections[0].attributes.url = http://a/#top",
        "primacy.elections[0].attributes.rule = a != b",
        "primacy.exec.command[0] = sh\nprimacy.exec.command[1] = while ! true; do :; done"
      })
  void otherUsesOfTheseCharactersGetNoWarning(String line) throws IOException {
    NodeConfig.read(properties(PROPERTIES + line));

    assertThat(warnings()).isEmpty();
  }

  @Test
  void aNodeWarnsAboutSpacesAfterAnArgument() throws IOException {
    NodeConfig.read(
        properties(PROPERTIES + "primacy.exec.command[0] = sleep\nprimacy.exec.command[1] = 5 "));

    assertThat(warnings())
        .singleElement()
        .asString()
        .contains("a.properties:6", "primacy.exec.command[1]", "spaces at the end");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.conf       | ! properties                  | HOCON
          a.properties | primacy.elections = ledger    | BOTH
          a.properties | primacy { unknown = 1 }       | HOCON
          a.properties | ! properties                  | PROPERTIES
          a.properties | primacy.elections[0].name = a | PROPERTIES
          a.properties | server.port = 8080            | PROPERTIES
          a.properties | primacy.elections = ${UNSET}  | MIXED
          """)
  void theNameAndOneLineDecideTheFormat(String name, String line, ConfigFormat.Format expected)
      throws IOException {
    Path file = Files.writeString(directory.resolve(name), BOTH_FORMATS + line);

    assertThat(new ConfigFormat(file).detect()).isEqualTo(expected);
  }

  @Test
  void aNodeWarnsThatPropertiesHaveNoVariables() throws IOException {
    NodeConfig.read(properties(PROPERTIES + "primacy.election.zookeeper.auth = a:${hidden}"));

    assertThat(warnings())
        .singleElement()
        .asString()
        .contains("a.properties:5", "literally")
        .doesNotContain("hidden");
  }

  private Path properties(String text) throws IOException {
    return Files.writeString(directory.resolve("a.properties"), text);
  }

  private List<String> warnings() {
    return List.copyOf(log.list).stream()
        .filter(event -> event.getLoggerName().equals("primacy.config"))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private CommandConfig read(String name, String text) throws IOException {
    return CommandConfig.read(Files.writeString(directory.resolve(name), text));
  }
}
