package io.primacy.election.zookeeper;

import static io.primacy.testing.Await.await;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.testing.JavaCommand;
import io.primacy.testing.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A candidate in its own JVM, for what Java configures once per process: DNS and Kerberos. */
record SeparateNode(Process process, Path file) implements AutoCloseable {

  static final String JOINED = "@ joined";
  static final String GRANTED = "@ granted";
  static final String REVOKED = "@ revoked";

  /**
   * @param settings of the store, as {@code key=value}
   */
  static SeparateNode start(Path directory, String name, List<String> options, String... settings)
      throws IOException {
    Path log = Files.createTempFile(directory, name, ".log");
    JavaCommand command =
        JavaCommand.of(SeparateNode.class)
            .options("-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .options(options)
            .arguments(name)
            .arguments(settings);
    return new SeparateNode(Processes.start(command.toList(), log), log);
  }

  String log() throws IOException {
    return Files.readString(file);
  }

  void awaitLog(String text) {
    await(text).pollInterval(Duration.ofMillis(50)).until(this::log, log -> log.contains(text));
  }

  /** Like a crash. */
  void kill() {
    Processes.kill(process);
  }

  @Override
  public void close() {
    kill();
  }

  public static void main(String[] args) {
    Processes.haltWithParent(0);
    ElectionsConfig.Builder config =
        ElectionsConfig.builder()
            .node(args[0])
            .lease(Duration.ofSeconds(20))
            .provider(new ZookeeperProvider());
    for (String setting : List.of(args).subList(1, args.length)) {
      String[] parts = setting.split("=", 2);
      config.set("election.zookeeper." + parts[0], parts[1]);
    }
    Elections elections = Elections.open(config.build());
    Contender printing =
        new Contender() {
          @Override
          public void granted(Leadership leadership) {
            System.out.println(GRANTED);
          }

          @Override
          public void revoked(Leadership leadership, EndReason reason) {
            System.out.println(REVOKED);
          }
        };
    elections.election("ledger").campaign(Candidacy.plain(), printing).toCompletableFuture().join();
    System.out.println(JOINED);
    throw elections.failed().toCompletableFuture().join();
  }
}
