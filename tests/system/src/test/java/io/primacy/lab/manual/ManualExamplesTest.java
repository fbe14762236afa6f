package io.primacy.lab.manual;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.typesafe.config.ConfigFactory;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.testing.OwnThread;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the text of the manual's and the Javadoc's examples through a {@link Scenario}. */
class ManualExamplesTest {

  private final List<AutoCloseable> resources = new ArrayList<>();

  @TempDir private Path directory;
  private ExampleServers servers;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void everyExampleIsRunOrListedWithAReason() throws Exception {
    List<Snippet> known =
        new ArrayList<>(Stream.of(Template.values()).flatMap(Template::snippets).toList());
    for (String line : Files.readAllLines(Template.FOLDER.resolve("not-run.txt"))) {
      if (!line.startsWith("#")) {
        String[] fields = line.split(" \\| ", -1);
        assertThat(fields).as("FILE | TEXT | REASON").hasSize(3).noneMatch(String::isBlank);
        known.addAll(
            fields[1].equals("*")
                ? Snippet.in(Snippet.ROOT.resolve(fields[0]))
                : List.of(Snippet.find(fields[0], fields[1])));
      }
    }
    List<Snippet> all = Snippet.in(Snippet.ROOT);

    assertThat(all).containsAll(known);
    assertThat(all.stream().filter(snippet -> !known.contains(snippet)))
        .as("Add these examples to a template in %s, or to not-run.txt", Template.FOLDER)
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft", "zookeeper"})
  void theChecklistsSettingsFitTheHotColdExample(String store) throws Exception {
    String page = Snippet.read(Snippet.ROOT.resolve("docs/operate/production.md"));
    String settings =
        Pattern.compile("(?s)```hocon\n(primacy.*?)```")
            .matcher(page)
            .results()
            .map(block -> block.group(1))
            .filter(block -> !block.contains("provider =") || block.contains("provider = " + store))
            .collect(Collectors.joining());
    String variables =
        "PRIMACY_KEYSTORE = big.p12, PRIMACY_KEYSTORE_PASSWORD = a, LEDGER_PASSWORD = b,"
            + " PRIMACY_ZOOKEEPER_AUTH = \"hot-cold:c\"";
    String node = Snippet.read(Snippet.ROOT.resolve("examples/hot-cold/conf/big.conf"));

    String whole =
        ConfigFactory.parseString(node + settings + variables)
            .resolve()
            .withOnlyPath("primacy")
            .root()
            .render();

    NodeConfig config = NodeConfig.read(Files.writeString(directory.resolve("big.conf"), whole));

    assertThat(config.elections().provider().name()).isEqualTo(store);
    assertThat(config.candidacies().get(0).candidacy().priority()).isEqualTo(10);
  }

  @TestFactory
  List<DynamicTest> anExampleSurvives() throws Exception {
    return start(Template.PLAIN);
  }

  @TestFactory
  @Tag("service")
  List<DynamicTest> anExampleWithServersSurvives() throws Exception {
    servers = new ExampleServers(directory.toFile());
    resources.add(servers);
    List<DynamicTest> tests = start(Template.SERVERS);
    tests.addAll(start(Template.SPRING));
    return tests;
  }

  /* All at once, because they mostly wait. */
  private List<DynamicTest> start(Template template) throws Exception {
    URLClassLoader loader =
        template.compile(Files.createDirectory(directory.resolve(template.className)));
    resources.add(loader);
    List<DynamicTest> tests = new ArrayList<>();
    for (Class<?> example : loader.loadClass(template.className).getClasses()) {
      var constructor = example.asSubclass(ExampleNode.class).getConstructor();
      Scenario scenario = new Scenario(constructor.newInstance(), constructor.newInstance());
      if (servers != null) {
        servers.connect(scenario);
      }
      FutureTask<Void> result =
          new FutureTask<>(() -> {
            scenario.run();
            return null;
          });
      OwnThread.start(result);
      tests.add(
          dynamicTest(
              example.getName(),
              () -> assertThat(result).as(example.getName()).succeedsWithin(10, MINUTES)));
    }
    assertThat(tests).isNotEmpty();
    return tests;
  }
}
