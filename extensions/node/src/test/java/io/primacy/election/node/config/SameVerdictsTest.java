package io.primacy.election.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.primacy.election.ConfigurationException;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.service.ServiceConfig;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A node, an application and a command accept and refuse the same settings, in HOCON and in
 * properties.
 */
class SameVerdictsTest {

  private static final String FILE =
      """
      primacy {
        election { node = n1, provider = zookeeper, zookeeper.connect = "127.0.0.1:1" }
        elections = [ { name = ledger, failback.hold-off = 30s } ]
        %s
      }
      """;

  @TempDir Path directory;
  private final ClassLoader before = Thread.currentThread().getContextClassLoader();

  /* An application has its stores on the class path. */
  @BeforeEach
  void addStores() {
    List<URL> jars = new ArrayList<>();
    for (String store : List.of("zookeeper", "postgres", "raft")) {
      jars.addAll(
          List.of(
              ((URLClassLoader)
                      InstalledBackends.providers().get(store).getClass().getClassLoader())
                  .getURLs()));
    }
    Thread.currentThread()
        .setContextClassLoader(new URLClassLoader(jars.toArray(URL[]::new), before));
  }

  @AfterEach
  void removeStores() throws IOException {
    ClassLoader stores = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(before);
    ((URLClassLoader) stores).close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          election.provider = ZooKeeper |
          election { provider = postgresql, postgres { url = "jdbc:postgresql://127.0.0.1/a", user = a } } |
          election.move-from { provider = RAFT, raft.connect = "127.0.0.1:1" } |
          election.shared = TRUE |
          election.timing.lease = 30 seconds |
          election.zookeeper { connect = "127.0.0.1:1, 127.0.0.1:2", acl = OPEN } |
          elections = [ ledger, { name = reports, eligible = False } ] |
          elections = "ledger, reports" |
          elections = [ { name = a, attributes { zone.id = 7, racks = [r1, r2] } } ] |
          health.checks.disk { type = Disk, directory = ".", every = 1 minute, elections = [ledger] } |
          health.checks.df { type = script, command = [df, "a,b"] } |
          database { type = postgres, servers.a { url = "jdbc:postgresql://127.0.0.1/a", near = true } } |
          lifecycle { stop-limit = 2 s, when-stuck = HALT } |
          election.provider = zookeper | Closest: zookeeper.
          election.timing.lease = 30 | primacy.election.timing.lease = '30'
          election.shared = maybe | write true or false
          election.zookeeper.connect = "a:1 b:2" | primacy.election.zookeeper.connect =
          elections = [ a, a ] | is listed twice
          elections = [ { priority = 1 } ] | primacy.elections[0].name is missing
          elections = [ { name = a, priorty = 1 } ] | Closest: primacy.elections[0].priority.
          elections = [ { name = a, failback = true } ] | hold-off
          elections = [ { name = a, attributes.health = good } ] | written by the node itself
          elections = { ledger.priority = 1 } | a list
          helth.checks.a.type = stall | is not a setting
          health = true | primacy.health
          health.checks.a.type = dsk | Closest: disk.
          health.checks.a.type = disk | primacy.health.checks.a.directory is missing
          health.checks.a { type = stall, elections = [leger] } | Closest: ledger.
          health.checks.a { type = stall, fall = 0 } | primacy.health.checks.a.fall = 0
          database.boost = 5 | primacy.database.servers
          elections = [a], database.servers.a.url = "jdbc:postgresql://127.0.0.1/a" | only with failback
          lifecycle.stop-limit = 1h | longer than primacy.election.timing.drain-limit
          lifecycle.when-stuck = wait | write report or halt
          """)
  void allReadersAgree(String setting, String error) throws IOException {
    String text = FILE.formatted(setting);
    Map<String, Object> nested = ConfigFactory.parseString(text).root().unwrapped();
    Map<String, String> flat = new TreeMap<>();
    flatten("primacy", nested.get("primacy"), flat);
    Path hocon = Files.writeString(directory.resolve("node.conf"), text);
    Path properties =
        Files.write(
            directory.resolve("node.properties"),
            flat.entrySet().stream().map(Object::toString).toList());
    List<Supplier<ElectionsConfig>> readers =
        List.of(
            () -> NodeConfig.read(hocon).elections(),
            () -> ServiceConfig.parse(nested).elections(),
            () -> ServiceConfig.parse(flat).elections(),
            () -> CommandConfig.read(hocon).store(),
            () -> CommandConfig.read(properties).store());

    if (error != null) {
      assertThat(readers)
          .allSatisfy(reader ->
              assertThatThrownBy(reader::get)
                  .isInstanceOf(ConfigurationException.class)
                  .hasMessageContaining(error));
      return;
    }
    assertThat(readers.stream().map(reader -> reader.get().toString()).distinct()).hasSize(1);
    assertThat(
            NodeConfig.read(hocon).candidacies().stream()
                .collect(Collectors.toMap(CandidacyConfig::election, CandidacyConfig::candidacy)))
        .isEqualTo(ServiceConfig.parse(nested).candidacies())
        .isEqualTo(ServiceConfig.parse(flat).candidacies());
  }

  private static void flatten(String key, Object value, Map<String, String> flat) {
    switch (value) {
      case Map<?, ?> map -> map.forEach((name, inner) -> flatten(key + "." + name, inner, flat));
      case List<?> list -> {
        for (int i = 0; i < list.size(); i++) {
          flatten(key + "[" + i + "]", list.get(i), flat);
        }
      }
      default -> flat.put(key, value.toString());
    }
  }
}
