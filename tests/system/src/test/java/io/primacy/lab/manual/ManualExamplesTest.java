package io.primacy.lab.manual;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.FencingToken;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the manual's own text through a standby, a handover, a second leadership and one exception.
 * The template supplies what the examples leave to the application.
 */
@Timeout(300)
class ManualExamplesTest {

  private static final Path ROOT = Path.of("..", "..");
  private static final Path TEMPLATE = Path.of("src/test/resources/manual/Examples.template");
  private static final Pattern INCLUDE = Pattern.compile("(?m)^ *#include (.*)$");
  private static final Pattern BLOCK =
      Pattern.compile("(?s)(?:```\\w+|<pre>\\{@code)\n(.*?)(?:```|}</pre>)");

  private static URLClassLoader examples;

  private ExampleNode first;
  private ExampleNode second;

  @BeforeAll
  static void compile(@TempDir Path directory) throws IOException {
    String source =
        INCLUDE
            .matcher(read(TEMPLATE))
            .replaceAll(
                line -> Matcher.quoteReplacement(include(line.group(1).split(" \\| ", -1))));
    Path file = Files.writeString(directory.resolve("Examples.java"), source);
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-proc:none", "-cp", classPath, file.toString());
    assertThat(result).as("the compiler's exit code").isZero();
    examples =
        new URLClassLoader(
            new URL[] {directory.toUri().toURL()}, ExampleNode.class.getClassLoader());
  }

  @AfterAll
  static void unload() throws IOException {
    if (examples != null) {
      examples.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Readme", "PlainJava", "Components", "Check", "Javadoc", "Migration"})
  void anExampleSurvives(String name) throws Exception {
    survive(name, null);
  }

  /** The fences remember higher tokens than the store has, as after the loss of a store. */
  @Test
  @Tag("service")
  void theFencedExamplesSurviveOnANewStore() throws Exception {
    try (PostgresServer server = PostgresServer.start();
        Connection connection = server.dataSource().getConnection()) {
      DataSource database = server.dataSource();
      JdbcFence.migrate(connection);
      JdbcFence.of(database, "ledger").enter(new FencingToken(1L << 40), "former");
      JdbcFence.of(database, "customers.0").enter(new FencingToken(1L << 40), "former");

      survive("Fencing", database);
      survive("Sharding", database);
    }
  }

  private void survive(String name, DataSource database) throws Exception {
    var example = examples.loadClass("Examples$" + name).asSubclass(ExampleNode.class);
    first = example.getConstructor().newInstance();
    second = example.getConstructor().newInstance();
    try (SimulatedStore store = SimulatedStore.in(Environment.system())) {
      try {
        first.start("n1", store, database);
        expect("the first leader works", () -> first.completed.get() > 0);

        second.start("n2", store, database);
        var election = first.elections.election(first.election());
        expect(
            "a standby", () -> election.view().filter(v -> v.candidates().size() == 2).isPresent());
        assertThat(second.completed).as("the standby's work").hasValue(0);

        handOver(first, second);
        handOver(second, first);

        int before = second.completed.get();
        second.failsNext.set(true);
        first.giveWay();
        expect("the work throws", () -> !second.failsNext.get());
        int total = before + first.completed.get();
        first.standBy();
        expect("the work continues", () -> first.completed.get() + second.completed.get() > total);
      } finally {
        first.stop();
        second.stop();
      }
    }
  }

  private void handOver(ExampleNode from, ExampleNode to) {
    int before = to.completed.get();
    from.giveWay();
    expect(to.elections.node() + " takes over", () -> to.completed.get() > before);
    from.standBy();
  }

  private void expect(String what, Callable<Boolean> condition) {
    await(first.getClass().getSimpleName() + ": " + what)
        .until(
            () -> {
              first.requireNoOtherFailure();
              second.requireNoOtherFailure();
              return condition.call();
            });
  }

  private static String include(String[] fields) {
    String block =
        BLOCK
            .matcher(read(ROOT.resolve(fields[0])))
            .results()
            .map(found -> found.group(1).replaceAll("(?m)^ \\*|^import .*", ""))
            .filter(text -> text.contains(fields[1]))
            .findFirst()
            .orElseThrow(() -> new AssertionError(fields[0] + " does not show " + fields[1]));
    for (int i = 2; i < fields.length; i += 2) {
      assertThat(block).contains(fields[i]);
      block = block.replace(fields[i], fields[i + 1]);
    }
    return block;
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
