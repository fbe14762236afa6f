package io.primacy.election.spi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PodTokenTest {

  @TempDir Path directory;

  private Optional<String> machine(String claims) throws IOException {
    String encoded = Base64.getUrlEncoder().withoutPadding().encodeToString(claims.getBytes(UTF_8));
    return PodToken.machine(
        Files.writeString(directory.resolve("token"), "e30." + encoded + ".c2ln\n"));
  }

  @Test
  void theTokenOfAPodNamesItsMachine() throws IOException {
    String claims =
        """
        {"iss": "https://kubernetes.default.svc", "kubernetes.io": {"namespace": "shop",
         "node": {"name": "worker-2.example", "uid": "5"}, "pod": {"name": "payments-x", "uid": "6"},
         "serviceaccount": {"name": "payments", "uid": "7"}}, "sub": "payments"}
        """;

    assertEquals(Optional.of("worker-2.example"), machine(claims));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "{\"node\": 5}", "{\"node\": {\"name\": \"a b\\u0007\"}}"})
  void anyOtherTokenNamesNoMachine(String claims) throws IOException {
    assertEquals(Optional.empty(), machine(claims));
  }

  @Test
  void aTokenThatIsNotAJwtNamesNoMachine() throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "a.?.c");

    assertEquals(Optional.empty(), PodToken.machine(file));
    assertEquals(Optional.empty(), PodToken.machine(directory.resolve("missing")));
  }
}
