package io.primacy.election.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.internal.text.Secrets;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.console.LogConfigurator;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.node.console.Output;
import io.primacy.election.spi.BackendException;
import io.primacy.testing.JavaCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a marked password appears in none of the outputs of a process. */
class RedactionTest {

  private static final String MARK = "Lantern77";
  private static final String URL = "postgres://shop:" + MARK + "@127.0.0.1/app?password=" + MARK;

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {
        "postgres://shop:MARK@127.0.0.1:x/app",
        "postgres://shop:MARK?x/MARK @'MARK@127.0.0.1:x/app",
        "jdbc:postgresql://127.0.0.1:x/app?password=MARK MARK",
        "jdbc:postgresql://127.0.0.1?sslpassword=MARK",
        "jdbc:mysql://(host=127.0.0.1,password=MARK)",
        "jdbc:sqlserver://127.0.0.1;Password=MARK",
        "shop:MARK@127.0.0.1/app",
        "other://?auth=shop:MARK",
        "other://shop:MARKLONG@127.0.0.1"
      })
  void aRefusedOrMisplacedUrlIsReportedWithoutItsPassword(String form) {
    String url = form.replace("MARK", MARK).replace("LONG", "x".repeat(300));
    for (String line :
        List.of(
            "--url URL status",
            "doctor URL",
            "status --uri=URL",
            "status --url URL",
            "status --url URL --url URL",
            "status --wait URL",
            "status --config URL",
            "run --config=URL --json",
            "exec job --url URL -- true",
            "doctor URL --json",
            "help URL")) {
      assertRefusedWithoutPassword(
          Stream.of(line.split(" ")).map(word -> word.replace("URL", url)).toArray(String[]::new));
    }
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(strings = {"--password ", "--password=", "-p", "-p ", "--sett password="})
  void anOptionOfAnotherToolIsRefusedWithoutShowingThePassword(String option) {
    assertRefusedWithoutPassword(("doctor " + option + MARK).split(" "));
  }

  private static void assertRefusedWithoutPassword(String... line) {
    Answer answer = Commands.run(line);
    assertThat(answer.code()).as(answer.toString()).isIn(2, 78);
    assertThat(answer.toString()).doesNotContain(MARK);
  }

  @Test
  void eventsErrorsAndSettingsHideThePassword() {
    assertThat(
            List.of(
                NodeEvents.waiting("Bad " + URL),
                NodeEvents.notReloaded(List.of(URL)),
                new BackendException("Bad " + URL),
                Output.Failure.of(new IllegalStateException(URL), List.of()),
                CommandConfig.of(
                        Map.of(
                            "election.provider",
                            "postgres",
                            "election.postgres.url",
                            "jdbc:postgresql://127.0.0.1/app?sslpassword=" + MARK),
                        InstalledBackends.providers())
                    .store()))
        .allSatisfy(each -> assertThat(each.toString()).contains("***").doesNotContain(MARK));
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(
      strings = {
        "postgres://shop@db1:5432/app",
        "jdbc:postgresql://db1:5432/app?user=shop@bank",
        "jdbc:mysql://db1/app?password=&user=shop"
      })
  void aUrlWithoutAPasswordStaysAsItIs(String url) {
    assertThat(Secrets.redactValue(url)).isEqualTo(url);
  }

  @Test
  @Tag("slow")
  void theLogsOfPrimacyAndOfADriverHideThePassword() throws Exception {
    Process process =
        JavaCommand.of(Logging.class)
            .options("-Dprimacy.log.libraries=WARN")
            .toProcessBuilder()
            .start();
    assertThat(Commands.answerOf(process).err())
        .contains("driver postgres://shop:***@", "own postgres:", "cause postgres:")
        .doesNotContain(MARK);
  }

  public static final class Logging {
    public static void main(String[] arguments) {
      LogConfigurator.Provider.select();
      java.util.logging.Logger.getLogger("org.postgresql.Driver").warning("driver " + URL);
      System.getLogger("io.primacy")
          .log(System.Logger.Level.ERROR, "own " + URL, new IOException("cause " + URL));
    }
  }
}
