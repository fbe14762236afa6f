package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.operate.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The substitutions are optional, because this process does not really have the variables. */
class SecretVariablesTest {

  private static final String POSTGRES =
      "provider = postgres, postgres.url = \"jdbc:postgresql://127.0.0.1/shop\"\n";

  private final Map<String, String> environment =
      new HashMap<>(
          Map.of(
              "PASS", "pw",
              "SAME", "pw",
              "DB_HOST", "127.0.0.1",
              "DB_URL", "jdbc:postgresql://127.0.0.1/shop?password=pw",
              "store.pass", "pw"));

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          postgres.password = ${?PASS}                                             | PASS
          postgres.password = ${?store.pass}                                       | store.pass
          postgres { password = "x"${?PASS}, user = ${?SAME} }                     | PASS
          postgres { password = ${?SAME}, password = ${?PASS}, password = ${?NO} } | PASS
          postgres { user = ${?PASS}, password = ${?primacy.election.postgres.user} } | PASS
          include "store.conf"                                                     | PASS
          postgres.url = ${?DB_URL}                                                | DB_URL
          postgres.url = "jdbc:postgresql://h"${?DB_HOST}"/s?a=b"${?PASS}          |
          postgres { password = pw, user = ${?PASS} }                              |
          move-from { provider = zookeeper, zookeeper { connect = "zk:1", auth = "app:x"${?PASS} } } | PASS
          """)
  void aVariableCountsIfItReachesASecret(String setting, String name) throws IOException {
    Files.writeString(directory.resolve("store.conf"), "postgres.password = ${?PASS}");

    assertThat(inFile(POSTGRES + setting)).isEqualTo(name == null ? Set.of() : Set.of(name));
  }

  @Test
  void inAUrlOnlyThePasswordCounts() throws IOException {
    environment.put("QUERY", "?password=");

    assertThat(
            inFile(
                POSTGRES
                    + "postgres.url = \"jdbc:postgresql://h\"${?DB_HOST}\"/s\"${?QUERY}x${?PASS}"))
        .containsOnly("QUERY", "PASS");
  }

  @Test
  void aPasswordThatIsPassedOnToALibraryCounts() throws IOException {
    assertThat(
            inFile(
                """
                provider = zookeeper, zookeeper.connect = "127.0.0.1:2181"
                zookeeper.client."zookeeper.ssl.keyStore.password" = ${?PASS}
                zookeeper.client."zookeeper.ssl.keyStore.type" = ${?SAME}
                """))
        .containsOnly("PASS");
  }

  @Test
  void propertiesHaveNoVariables() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("node.properties"),
            """
            primacy.election.node=n1
            primacy.election.provider=postgres
            primacy.election.postgres.url=jdbc:postgresql://127.0.0.1/shop
            primacy.elections=ledger
            """);
    environment.put("PRIMACY_CONFIG", file.toString());

    assertThat(found()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "postgres://app@127.0.0.1/shop, '', PGPASSWORD",
    "mysql://app@127.0.0.1/shop, '', MYSQL_PWD",
    "postgres://app@127.0.0.1/shop, pw,",
    "postgres://app:pw@127.0.0.1/shop, '',",
    "zookeeper://127.0.0.1:2181, '',"
  })
  void withAUrlAClientsVariableCountsOnlyIfItSuppliedThePassword(
      String url, String own, String name) {
    environment.putAll(
        Map.of("PRIMACY_URL", url, "PRIMACY_PASSWORD", own, "PGPASSWORD", "pw", "MYSQL_PWD", "pw"));

    assertThat(found()).isEqualTo(name == null ? Set.of() : Set.of(name));
  }

  private Set<String> inFile(String store) throws IOException {
    String text =
        """
        primacy.election { node = n1, %s
        }
        primacy.elections = [ { name = ledger } ]
        primacy.health.checks.db { type = jdbc, url = "jdbc:postgresql://127.0.0.1/shop", password = ${?SAME} }
        """;
    Path file = Files.writeString(directory.resolve("node.conf"), text.formatted(store));
    environment.put("PRIMACY_CONFIG", file.toString());
    return found();
  }

  private Set<String> found() {
    StoreOptions options = new StoreOptions();
    return SecretVariables.of(
        options.readNode("ledger", environment),
        environment,
        other -> options.readNode("ledger", other));
  }
}
