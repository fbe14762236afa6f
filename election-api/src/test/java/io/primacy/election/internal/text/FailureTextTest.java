package io.primacy.election.internal.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailureTextTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "jdbc:postgresql://db/ledger?user=a&password=hunter2",
        "amqp://clerk:hunter2@broker/",
        "GET /rates?api_key=hunter2",
        "Authorization: Basic hunter2",
        "GET /rates?sig=hunter2",
        "Illegal character in path at index 11: https://h/a b.csv?sig=hunter2",
        "jdbc:postgresql://db/ledger?password='a hunter2'",
        "{\"url\":\"https://h/\",\"password\": \"hunter2\"}",
        "amqp://clerk:a@hunter2/b@broker",
        "amqp://clerk:a@hunter2.x/b@broker",
        "https://hunter2/b@host",
        "sent Bearer hunter2",
        "{\"password\": \"a hunter2\"}",
        "jdbc:oracle:thin:clerk/hunter2@db:1521/x",
        "jdbc:oracle:thin:first.last/hunter2@db:1521/x",
        "jdbc:oracle:oci8:C##OPS$clerk[proxy-1]/hunter2@//db/x",
        "jdbc:oracle:thin:\"first last\"/\"a@b hunter2\"@tcps://db",
        "jdbc:oracle:thin:müller@bank.example/a hunter2@(DESCRIPTION=(HOST=db))",
        "jdbc:p6spy:oracle:thin:clerk/a://hunter2@db",
        "jdbc:oracle:thin:first.last/\"cut off hunter2",
        "duplicate key\n  Detail: Key (iban)=(hunter2)"
      })
  void secretsAreRemovedFromTheText(String message) {
    String text = FailureText.of(new IllegalStateException("no start", new IOException(message)));

    assertThat(text).contains("no start", "IOException").doesNotContain("hunter2");
    assertThat(FailureText.of(text)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          503 for URL: http://127.0.0.1:81/a.csv?key=S&sig=S | 503 for URL: http://127.0.0.1:81
          POST "https://hooks.example/T0/B0/S": timeout      | POST "https://hooks.example": timeout
          https://hooks.example:8443/S@S/S                   | https://***
          https://hooks.example/S@S/S                        | https://hooks.example
          amqp://first.last:663?S@broker                     | amqp://***
          amqp://first.last:S@broker:5672/S                  | amqp://broker:5672
          https://S@git.example/a.git                        | https://git.example
          https://x-access-token:S@git/a.git                 | https://git
          redis://:S@S@my_cache:6379/0                       | redis://my_cache:6379
          amqp://clerk:S/S@broker                            | amqp://***
          {url=https://api.example}                          | {url=https://api.example}
          amqp://clerk:12/S@broker                           | amqp://***
          (wss://[::1]:80#S), then HTTP://bücher?S.          | (wss://[::1]:80), then HTTP://bücher.
          jdbc:postgresql://a:1,b:2/S                        | jdbc:postgresql://a:1,b:2
          jdbc:sqlserver://db:1433;key=S;password=S@S        | jdbc:sqlserver://db:1433
          https://a/?next=https://b/S                        | https://a
          https:\\/\\/host\\/S                               | https:\\/\\/host
          no such file: https:/host/S                        | no such file: https:/host
          jdbc:oracle:thin:a.b/S@db is down                  | jdbc:oracle:thin:a.b/*** is down
          jdbc:oracle:thin:@db:1521/x is down                | jdbc:oracle:thin:@db:1521/x is down
          file:///S                                          | file://
          cannot read C:/data or /var/data: why?             | cannot read C:/data or /var/data: why?
          """)
  void aUrlIsReducedToItsSchemeHostAndPort(String message, String published) {
    assertThat(FailureText.of(message)).isEqualTo(published);
    assertThat(FailureText.redact(message)).isEqualTo(published);
    assertThat(FailureText.of(published)).isEqualTo(published);
  }

  @Test
  void noPartOfAPasswordIsPublished() {
    Random random = new Random(1);
    String[] parts =
        "7 77 Q Q.Q é / // :// ? # ; , @ : . * = & %7 \\ \" ' ( ) [ ] { } < > token= pwd: ?Q="
            .split(" ", -1);
    for (int i = 0; i < 20_000; i++) {
      String start = oneOf(random, "amqp://", "jdbc:mysql://", "https:/", "https:\\/\\/");
      StringBuilder url = new StringBuilder(start);
      url.append(
          oneOf(random, "clerk", "first.last", "first.last@bank.example", "a,b.c", "token", ""));
      url.append(':');
      for (int length = 1 + random.nextInt(5); length > 0; length--) {
        url.append(oneOf(random, parts));
      }
      String server = oneOf(random, "db", "db.example:5432", "[::1]:80");
      url.append('@').append(server).append(oneOf(random, "", "/a", "/a?to=b@c.example"));

      assertThat(FailureText.of(url.toString())).as("%s", url).isIn(start + server, start + "***");
    }
  }

  private static String oneOf(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @Test
  void aLongMessageLeavesRoomForItsRootCause() {
    String text =
        FailureText.of(
            new IllegalStateException(
                "\ud83d\u001b" + "🙂".repeat(100_000), new IOException("disk full")));

    assertThat(text)
        .endsWith("🙂...; caused by java.io.IOException: disk full")
        .doesNotContain("\u001b");
    assertThat(text.getBytes(UTF_8)).hasSizeLessThanOrEqualTo(240).asString(UTF_8).isEqualTo(text);
  }
}
