package com.example.hotcold;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.example.hotcold.ExampleCopy.Terminal;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Operates the example behind a real HAProxy, with commands that read the example's files. */
@Tag("soak")
final class BehindHaproxyTest {

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "raft, raft.conf conf/witness.conf",
    "zookeeper, ZooKeeperServerMain",
    "atomix, atomix.conf conf/witness.conf"
  })
  void trafficFollowsTheMaster(String backend, String thirdProcess) throws Exception {
    try (ExampleCopy example = new ExampleCopy(directory)) {
      Path disk = Files.createDirectory(directory.resolve("disk"));
      Path big = directory.resolve("conf/big.conf");
      Files.writeString(big, Files.readString(big).replace("\".\"", "disk, every = 2s"));
      example.start(List.of("/usr/sbin/haproxy", "-f", "conf/haproxy.cfg"));
      example.run(thirdProcess);
      example.run(backend + ".conf conf/small.conf");
      Terminal master = example.run(backend + ".conf conf/big.conf");
      awaitAnswer(example, 8440, "200 big");
      awaitAnswer(example, 8442, "503 small");
      example.terminals().get(2).awaitOutput("to=STANDBY");

      // The second file names a running voter and its directory, and has the application's keys.
      String file = "conf/" + backend + ".conf";
      Files.writeString(
          directory.resolve("conf/all.conf"),
          "include \"%s.conf\"\ninclude \"big.conf\"".formatted(backend));
      for (String each : List.of(file, "conf/all.conf")) {
        assertThat(example.primacy(each, "status").awaitExit(0))
            .contains("namespace hot-cold", "led by big");
        boolean oneServer = backend.equals("zookeeper");
        String report = example.primacy(each, "doctor").awaitExit(oneServer ? 1 : 0);
        assertThat(report).contains("good election ledger").doesNotContain("note election");
        assertThat(report.lines().filter(line -> line.startsWith("bad")))
            .allMatch(line -> line.contains("voters: 1 configured"));
      }
      assertThat(example.primacy(file, "drill ledger --hold 1 --reason test --yes").awaitExit(0))
          .contains("small");
      awaitAnswer(example, 8440, "200 big");

      Path away = Files.move(disk, directory.resolve("away")); // Fails the configured check.
      awaitAnswer(example, 8440, "200 small");
      Files.move(away, disk);
      master.awaitOutput("passes again");
      awaitAnswer(example, 8440, "200 big");

      master.kill();
      awaitAnswer(example, 8440, "200 small");
    }
  }

  private static void awaitAnswer(ExampleCopy example, int port, String expected) {
    URI address = URI.create("http://127.0.0.1:" + example.port(port) + "/active");
    await()
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptions()
        .untilAsserted(() -> {
          HttpURLConnection request = (HttpURLConnection) address.toURL().openConnection();
          request.setReadTimeout(10_000);
          assertThat(request.getResponseCode() + " " + request.getHeaderField("Node"))
              .isEqualTo(expected);
        });
  }
}
