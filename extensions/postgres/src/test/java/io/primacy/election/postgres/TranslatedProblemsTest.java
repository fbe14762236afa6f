package io.primacy.election.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.JavaCommand;
import java.net.UnknownHostException;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.GT;

/** The driver chooses its language once, so each language needs a process. */
@Tag("service")
final class TranslatedProblemsTest {

  @ParameterizedTest
  @ValueSource(strings = {"en", "de", "ja", "ko", "ru"})
  void theAdviceIsTheSameInEachLanguage(String language) throws Exception {
    Process process =
        JavaCommand.of(Explain.class)
            .options("-Duser.language=" + language)
            .toProcessBuilder()
            .start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8).lines())
        .satisfiesExactly(
            line -> assertThat(line).contains(": unknown host db1. Check that"),
            line -> assertThat(line).endsWith("Set the role's password."),
            line -> assertThat(line).endsWith("Set the role's password."));
  }

  static final class Explain {
    public static void main(String[] arguments) {
      print(
          new SQLException(
              GT.tr("The connection attempt failed."), "08001", new UnknownHostException("db1")));
      print(
          new SQLException(
              GT.tr(
                  "The server requested SCRAM-based authentication, but no password was provided."),
              "08004"));
      print(
          new SQLException(
              GT.tr(
                  "The server requested password-based authentication, but no password was provided by plugin {0}",
                  "null"),
              "08004"));
    }

    private static void print(SQLException e) {
      System.out.println(PostgresProblems.explain(e));
    }
  }
}
