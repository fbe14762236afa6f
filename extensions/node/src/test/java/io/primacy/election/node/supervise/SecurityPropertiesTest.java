package io.primacy.election.node.supervise;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecurityPropertiesTest {

  private static final String JAAS = "java.security.auth.login.config";

  @Test
  void onlyTheLoginIsInherited() {
    List<String> node =
        List.of(
            "-Xmx4g",
            "-javaagent:a.jar",
            "-Dcom.sun.management.jmxremote.port=9",
            "-Dledger.password=a",
            "-Dsun.security.krb5.debug=true",
            "-D" + JAAS + "=old",
            "-D" + JAAS + "==jaas.conf",
            "-Dsun.security.jgss.native=true");

    assertThat(SecurityProperties.inherited(node, List.of("-Xmx64m")))
        .isEqualTo(Map.of(JAAS, "=jaas.conf", "sun.security.jgss.native", "true"));
  }

  @Test
  void theSupervisorsOwnFilesAreNotMixedWithThoseOfTheNode() {
    List<String> node =
        List.of(
            "-D" + JAAS + "=node",
            "-Dzookeeper.sasl.clientconfig=Node",
            "-Djavax.net.ssl.trustStorePassword=a",
            "-Djava.security.krb5.conf=krb5.conf");

    assertThat(
            SecurityProperties.inherited(
                node, List.of("-D" + JAAS + "=own", "-Djavax.net.ssl.trustStore=own")))
        .containsOnlyKeys("java.security.krb5.conf");
  }

  @ParameterizedTest
  @ValueSource(strings = {"@", "-XX:VMOptionsFile="})
  void theLoginCanBeInAnArgumentFile(String prefix, @TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("options"),
            """
            # Don't use -Dzookeeper.sasl.client=false
            -Xmx1g -Djavax.net.ssl.keyStorePassword="a #$1"
            """);

    assertThat(SecurityProperties.inherited(List.of(prefix + file, prefix + "missing"), List.of()))
        .isEqualTo(Map.of("javax.net.ssl.keyStorePassword", "a #$1"));
  }
}
