package io.primacy.lab.startup;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.primacy.election.Elections;
import io.primacy.election.Timing;
import io.primacy.lab.cluster.Cluster;
import io.primacy.lab.cluster.ClusterStore;
import io.primacy.lab.cluster.ClusterStores;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Modules;
import io.primacy.testing.Processes;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;

/**
 * An application has the API on the module path and its store on the class path. It also blocks the
 * common pool, which no store may need to lead and renew.
 */
@Tag("service")
class ModularApplicationTest {

  private static final String SOURCES = "src/test/resources/modular/";
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir private static Path classes;
  @TempDir private Path directory;

  @BeforeAll
  static void compile() throws URISyntaxException {
    String[] arguments = {
      "-proc:none",
      "-p",
      location(Elections.class),
      "-d",
      classes.toString(),
      SOURCES + "module-info.java",
      SOURCES + "app/Main.java"
    };
    assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }

  static Stream<Named<ClusterStore>> stores() {
    return ClusterStores.minimal().stream().map(store -> Named.of(store.provider(), store));
  }

  @ParameterizedTest
  @MethodSource("stores")
  void aModularApplicationLeadsWhileTheCommonPoolIsBlocked(ClusterStore store) throws Exception {
    assumeTrue(store.missing().isEmpty(), () -> store.missing().orElse(""));
    List<Process> nodes = new ArrayList<>();
    try (Cluster cluster = Cluster.in(directory)) {
      store.start(cluster, Timing.ofLease(Duration.ofSeconds(10)), LIMIT);
      nodes.add(start(store, "n1"));
      if (store.settings("n1").containsKey("members")) {
        nodes.add(start(store, "n2")); // A new cluster needs all of its voters.
      }
      Path log = directory.resolve("n1.out");

      await("n1 leads or exits")
          .until(() -> Files.readString(log).contains("LEADS") || !nodes.get(0).isAlive());

      assertThat(log).content().contains("LEADS");
    } finally {
      nodes.forEach(Processes::kill);
    }
  }

  private Process start(ClusterStore store, String node) throws Exception {
    String libraries = Modules.folderOf("election-" + store.provider()) + "/target/backend/*";
    JavaCommand command =
        JavaCommand.of("--module=app/app.Main")
            .options("-p", classes + File.pathSeparator + location(Elections.class))
            .options("-Djava.util.concurrent.ForkJoinPool.common.parallelism=3")
            .classPath(libraries + File.pathSeparator + location(Logger.class))
            .arguments(node, store.provider());
    if (store.provider().equals("atomix")) {
      command.options(
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED");
    }
    store.settings(node).forEach((key, value) -> command.arguments(key, value));
    return Processes.start(command.toList(), directory.resolve(node + ".out"));
  }

  private static String location(Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
  }
}
