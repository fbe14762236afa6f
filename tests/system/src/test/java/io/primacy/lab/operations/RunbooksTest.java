package io.primacy.lab.operations;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.OwnedShard;
import io.primacy.election.ShardWorker;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.lab.cluster.Cluster;
import io.primacy.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Executes the commands of docs/operate/runbooks.md with two nodes on this machine. Needs psql. A
 * script named systemctl starts and stops the nodes as the unit does.
 */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RunbooksTest {

  private static final String SYSTEMCTL =
      """
      #!/bin/bash
      # systemctl COMMAND [--now] UNIT...
      command=$1; shift
      for unit; do
        node=${unit#primacy@}
        case $command:$unit in
          *:--now) continue ;;
          stop:* | disable:* | restart:*)
            pid=$(cat "$ROOT/run/$node"); kill "$pid"
            while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done ;;
        esac
        case $command in start | enable | restart)
          set -a; . "$ROOT/etc/primacy/$node.env"; set +a
          setsid primacy run --config "$ROOT/etc/primacy/$node.conf" </dev/null >>"$ROOT/log/$node" 2>&1 &
          echo $! >"$ROOT/run/$node" ;;
        esac
      done
      """;

  @TempDir Path root;
  private final List<PostgresServer> servers = new ArrayList<>();

  @BeforeEach
  void install() throws IOException {
    for (String folder : List.of("bin", "run", "log", "etc/primacy", "etc/systemd/system", "opt")) {
      Files.createDirectories(root.resolve(folder));
    }
    String node =
        Cluster.javaCommand("-XX:TieredStopAtLevel=1", "-Xmx128m", "io.primacy.election.node.Main")
            .stream()
            .map(word -> "'" + word + "'")
            .collect(Collectors.joining(" "));
    program("primacy", "#!/bin/bash\nexec " + node + " \"$@\"\n");
    program("systemctl", SYSTEMCTL);
  }

  private void program(String name, String text) throws IOException {
    assertTrue(Files.writeString(root.resolve("bin/" + name), text).toFile().setExecutable(true));
  }

  @AfterEach
  void stop() throws Exception {
    try (var running = Files.list(root.resolve("run"))) {
      for (Path file : running.toList()) {
        long pid = Long.parseLong(Files.readString(file).strip());
        ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
      }
    }
    servers.forEach(PostgresServer::close);
  }

  @Test
  @Tag("service")
  void aPasswordAndAMachineAreReplacedByHandovers() throws Exception {
    startWithPostgres(PostgresServer.start());

    List<String> password = commands("Change the password of the database");
    execute(password.get(0));
    execute(password.get(1));
    awaitCandidates(2);
    execute(password.get(1).replace("NODE=n2", "NODE=n1"));
    awaitCandidates(2);
    requireGap("a change of the password", 4_000);

    List<String> machine = commands("Replace a machine");
    execute(machine.get(0));
    execute(machine.get(1));
    awaitCandidates(2);
    requireGap("a new machine", 4_000);

    sql(
        "INSERT INTO primacy.record (path, version, value) VALUES ('reports/jobs/a', 1, ''), ('reports2/jobs/a', 1, '')");
    execute(commands("Remove one application").get(0));
    assertEquals(
        "reports2/jobs/a",
        sql("SELECT string_agg(path, ' ') FROM primacy.record WHERE path LIKE 'reports%'"));
    awaitCandidates(2);

    List<String> removal = commands("Remove Primacy");
    executeForBothNodes(removal.get(0));
    execute(removal.get(1));
    execute(removal.get(2));
    assertFalse(Files.exists(root.resolve("etc/primacy")));
    assertEquals("0", sql("SELECT count(*) FROM pg_namespace WHERE nspname = 'primacy'"));
    assertEquals("0", sql("SELECT count(*) FROM pg_roles WHERE rolname = 'node'"));
  }

  @Test
  @Tag("service")
  void theOnlyWorkingNodeIsNotStoppedButABrokenOneIs() throws Exception {
    servers.add(PostgresServer.start());
    program("systemctl", "#!/bin/bash\necho \"$*\" >>\"$ROOT/log/systemctl\"\n");
    String replace = commands("Replace a machine").get(0);
    String restart =
        commands("Change the password of the database").get(1).replace("NODE=n2", "NODE=n1");
    try (Elections n1 = embedded("n1");
        Elections n2 = embedded("n2")) {
      LeaderElection working = n1.election("ledger");
      working.campaign(Candidacy.plain()).toCompletableFuture().join();
      working.awaitLeadership(Duration.ofMinutes(2));
      n2.election("ledger")
          .campaign(Candidacy.plain(), new BadRelease())
          .toCompletableFuture()
          .join();

      assertThat(execute(restart, 1))
          .contains("n2 did not become active", "n1 is no longer drained");
      working.awaitLeadership(Duration.ofMinutes(2));
      assertThat(execute(replace, 1)).contains("do not stop n1");
      assertThat(root.resolve("log/systemctl")).doesNotExist();

      working.withdraw().toCompletableFuture().join();
      assertThat(execute(replace.replace("n1", "n2"), 0))
          .contains("nobody works")
          .doesNotContain("drained");
      assertThat(root.resolve("log/systemctl")).hasContent("disable --now primacy@n2");
    }
  }

  @Test
  @Tag("service")
  void aNewPasswordKeepsAnEarlierDrain() throws Exception {
    servers.add(PostgresServer.start());
    program("systemctl", "#!/bin/bash\necho \"$*\" >>\"$ROOT/log/systemctl\"\n");
    try (Elections n1 = embedded("n1");
        Elections n2 = embedded("n2")) {
      n1.election("ledger").campaign(Candidacy.plain()).toCompletableFuture().join();
      n1.election("ledger").awaitLeadership(Duration.ofMinutes(2));
      n2.election("ledger").campaign(Candidacy.plain()).toCompletableFuture().join();
      execute("primacy drain n2 --reason 'faulty disk' --yes --config n2.conf");

      execute(commands("Change the password of the database").get(1));

      assertThat(root.resolve("log/systemctl")).hasContent("restart primacy@n2");
      assertThat(execute("primacy status --config n2.conf", 0)).contains("faulty disk");

      execute("primacy undrain n2 --reason repaired --config n2.conf");
      assertThat(execute("prepare_stop n2 operators.conf", 0)).contains("ledger: n2 is drained.");
    }
  }

  @Test
  @Tag("soak")
  void workingShardsAreProtectedAndFailingOnesCanBeRepaired() throws Exception {
    servers.add(PostgresServer.start());
    program("systemctl", "#!/bin/bash\n");
    Set<String> workingOnN2 = ConcurrentHashMap.newKeySet();
    try (Elections n1 = embedded("n1");
        Elections n2 = embedded("n2")) {
      n1.shards("customers", 2, shard -> workerThatFailsExceptFor(Set.of()));
      n2.shards("customers", 2, shard -> workerThatFailsExceptFor(workingOnN2));
      awaitStatus("troubled_shards");
      assertThat(execute("prepare_stop n1 operators.conf", 0)).doesNotContain("drained");

      n1.election("ledger").campaign(Candidacy.plain()).toCompletableFuture().join();
      n1.election("ledger").awaitLeadership(Duration.ofMinutes(2));
      n2.election("ledger").campaign(Candidacy.plain()).toCompletableFuture().join();
      assertThat(execute("prepare_stop n1 operators.conf", 0))
          .contains("ledger: The work of n2 is active", "Not all shards work");

      // If the shard worked on n1, stop-check would already refuse, because n2 has failed with it.
      workingOnN2.add("0");
      awaitStatus("\"working_shards\":1");
      assertThat(execute("prepare_stop n1 operators.conf", 1))
          .contains("customers.1 fails", "n1 is no longer drained");
      execute(commands("Shards fail").get(0));
    }
  }

  private static ShardWorker workerThatFailsExceptFor(Set<String> working) {
    return new ShardWorker() {
      @Override
      public void granted(OwnedShard owned) {
        if (!working.contains(owned.shard())) {
          throw new IllegalStateException("no such table");
        }
      }

      @Override
      public void revoked(OwnedShard owned, EndReason reason) {}
    };
  }

  @Test
  @Tag("soak")
  void aWorkerThatUsesOnlyLocksIsRestarted() throws Exception {
    servers.add(PostgresServer.start());
    program("systemctl", "#!/bin/bash\necho \"$*\"\n");
    try (Elections n1 = embedded("n1")) {
      n1.locks("coins")
          .tryLock(Set.of("coin"), "flow", Duration.ofMinutes(2))
          .orElseThrow()
          .close();
      assertThat(execute(commands("Restart workers that use only locks").get(0), 0))
          .contains("restart primacy@n1");
      assertThat(execute("prepare_stop n1 operators.conf", 0)).doesNotContain("never been seen");
    }
  }

  private void awaitStatus(String text) {
    execute(
        "until [[ $(primacy status --json --config operators.conf) == *'"
            + text
            + "'* ]]; do sleep 1; done");
  }

  private Elections embedded(String node) throws IOException {
    configure(
        node,
        "timing.lease = 20s, provider = postgres, postgres { url = \"jdbc:postgresql://127.0.0.1:"
            + servers.get(0).port()
            + "/postgres\", user = primacy }",
        "elections = [ { name = ledger } ]");
    return Elections.open(
        NodeConfig.read(root.resolve("etc/primacy/" + node + ".conf")).elections());
  }

  private static final class BadRelease implements Contender {
    @Override
    public void granted(Leadership leadership) {
      throw new IllegalStateException("no such table");
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {}
  }

  @Test
  @Tag("soak")
  void theDatabaseIsSwitchedOverAndRestored() throws Exception {
    PostgresServer primary = PostgresServer.start();
    PostgresServer standby = primary.standby();
    servers.add(standby);
    startWithPostgres(primary);
    sql("ALTER SYSTEM SET synchronous_standby_names = 'walreceiver'");
    sql("SELECT pg_reload_conf()");
    TimeUnit.SECONDS.sleep(10); // The nodes store that commits wait for the standby.

    long begun = System.nanoTime();
    primary.close();
    servers.remove(primary);
    execute(
        commands("Switch over the database")
            .get(0)
            .replace("-h db2", "-p " + standby.port())
            .replace("SELECT", "ALTER SYSTEM RESET synchronous_standby_names' -c 'SELECT"));
    sql("SELECT pg_reload_conf()");
    awaitLeaderAfter("a switchover", begun);

    List<String> restore = commands("recovery.md", "Restore a backup");
    String before = sql("SELECT last_value FROM primacy.version");
    begun = System.nanoTime();
    executeForBothNodes(restore.get(0));
    sql("SELECT setval('primacy.version', 1)"); // As in an old backup.
    execute(restore.get(1));
    executeForBothNodes(restore.get(2));
    awaitLeaderAfter("a restored backup", begun);
    assertThat(Long.parseLong(sql("SELECT last_value FROM primacy.version")))
        .isGreaterThan(Long.parseLong(before));
  }

  @Test
  @Tag("soak")
  void theOtherSiteLeadsWithTheWitness() throws Exception {
    List<Integer> ports = FreePorts.inRows(3, 2);
    String members =
        "n1=127.0.0.1:%d,n2=127.0.0.1:%d,w=127.0.0.1:%d"
            .formatted(ports.get(0), ports.get(1), ports.get(2));
    UnaryOperator<String> store =
        node ->
            "provider = raft, raft { members = \"%s\", log-dir = %s }"
                .formatted(members, root.resolve(node));
    String elections = "elections = [ { name = ledger } ]";
    configure("n1", store.apply("n1"), elections);
    configure("n2", store.apply("n2"), ""); // It only votes at first, so that n1 leads.
    configure("w", store.apply("w"), "");
    execute(
        """
        primacy witness --config w.conf >../../log/w 2>&1 & echo $! >../../run/w
        primacy witness --config n2.conf >../../log/founder 2>&1 & echo $! >../../run/n2
        systemctl start primacy@n1
        """);
    awaitText("n1", "leads ledger");
    execute("kill -9 $(cat ../../run/n2) && rm ../../run/n2");
    configure("n2", store.apply("n2"), elections);
    execute("systemctl start primacy@n2");
    awaitCandidates(2);

    long begun = System.nanoTime();
    execute("kill -9 $(cat ../../run/n1)");
    awaitText("n2", "leads ledger");
    report("a lost data centre", begun);

    execute(commands("Lose a data centre").get(0));
    awaitCandidates(2);
  }

  private void startWithPostgres(PostgresServer server) throws Exception {
    servers.add(0, server);
    sql("CREATE ROLE node LOGIN PASSWORD 'old'; CREATE SCHEMA primacy AUTHORIZATION node");
    Path access = Path.of(sql("SHOW hba_file"));
    Files.writeString(access, "host all node all scram-sha-256\n" + Files.readString(access));
    sql("SELECT pg_reload_conf()");
    String ports =
        servers.stream().map(each -> "127.0.0.1:" + each.port()).collect(Collectors.joining(","));
    for (String node : List.of("n1", "n2")) {
      configure(
          node,
          "provider = postgres, postgres { url = \"jdbc:postgresql://"
              + ports
              + "/postgres\", user = node, password = ${PRIMACY_DATABASE_PASSWORD} }",
          "elections = [ { name = ledger } ]");
    }
    execute("systemctl start primacy@n1");
    awaitText("n1", "leads ledger");
    execute("systemctl start primacy@n2");
    awaitCandidates(2);
  }

  private void configure(String node, String store, String elections) throws IOException {
    Path folder = root.resolve("etc/primacy");
    Files.writeString(folder.resolve(node + ".env"), "PRIMACY_DATABASE_PASSWORD=old\n");
    Files.writeString(
        folder.resolve(node + ".conf"),
        "primacy { election { node = %s, timing.lease = 4s, %s }\n%s }\n"
            .formatted(node, store, elections));
    Files.writeString(
        folder.resolve("operators.conf"),
        "primacy.election { timing.lease = 4s, %s }\n".formatted(store));
  }

  /** The commands of a runbook, one text for each step. */
  private static List<String> commands(String runbook) throws IOException {
    return commands("runbooks.md", runbook);
  }

  private static List<String> commands(String file, String runbook) throws IOException {
    String page = Files.readString(Path.of("..", "..", "docs", "operate", file));
    String[] parts = page.split("\n## " + runbook + "\n", 2);
    assertEquals(2, parts.length, runbook);
    List<String> commands = new ArrayList<>();
    String[] blocks = parts[1].split("\n## ", 2)[0].split(" *```(bash)?\n", -1);
    for (int i = 1; i < blocks.length; i += 2) {
      commands.add(blocks[i].replaceAll("(?m)^   ", ""));
    }
    assertThat(commands).as(runbook).isNotEmpty();
    return commands;
  }

  private void executeForBothNodes(String commands) {
    execute(commands);
    execute(commands.replace("n1", "n2"));
  }

  private void execute(String commands) {
    execute(commands, 0);
  }

  /* With the folders and the role of this test. Returns the output. */
  private String execute(String commands, int expectedCode) {
    String here =
        commands
            .replaceAll("(?<= )/(etc|opt|var)/", root + "/$1/")
            .replaceAll("(ROLE|BY) primacy", "$1 node");
    try {
      Path folder = root.resolve("etc/primacy");
      Path output = Files.createTempFile(root, "output", "");
      ProcessBuilder bash =
          new ProcessBuilder(
                  "bash",
                  "-euo",
                  "pipefail",
                  "-c",
                  commands("Prepare to stop a node")
                          .get(0)
                          .replace("{1..10}", "{1..2}")
                          .replace("sleep 5", "")
                      + here)
              .directory((Files.exists(folder) ? folder : root).toFile())
              .redirectErrorStream(true)
              .redirectOutput(output.toFile());
      Map<String, String> environment = bash.environment();
      environment.put("ROOT", root.toString());
      environment.put("PATH", root.resolve("bin") + ":" + environment.get("PATH"));
      environment.put("PRIMACY_DATABASE_PASSWORD", password());
      if (!servers.isEmpty()) {
        environment.put("PGHOST", "127.0.0.1");
        environment.put("PGPORT", Integer.toString(servers.get(0).port()));
        environment.put("PGDATABASE", "postgres");
        environment.put("PGUSER", "primacy");
      }
      int code = bash.start().waitFor();
      assertEquals(
          expectedCode, code, () -> here + "\n" + text(output) + text(root.resolve("log/n1")));
      return text(output);
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /* Administrators set it in their shell. */
  private String password() {
    return text(root.resolve("etc/primacy/n2.env")).replaceAll(".*=|'", "").strip();
  }

  private void awaitCandidates(int count) {
    execute(
        "until primacy status --config n1.conf --json |"
            + " tee ../../status.json | grep -q '\"leader\":{'"
            + " && [ $(grep -o '\"open\":true' ../../status.json | wc -l) -ge "
            + count
            + " ]; do sleep 0.5; done");
  }

  private void awaitText(String node, String text) throws InterruptedException {
    await(node + " logs " + text)
        .pollInterval(Duration.ofMillis(20))
        .until(() -> text(root.resolve("log/" + node)).contains(text));
  }

  /* The longest time without a leader in the history, which this runbook and earlier ones caused. */
  private void requireGap(String what, long mostMillis) {
    execute("primacy history ledger --config n1.conf --json >../../history.json");
    long longest = 0;
    for (String part : text(root.resolve("history.json")).split("\"without_leader_ms\":", -1)) {
      String number = part.replaceFirst("(?s)\\D.*", "");
      longest = Math.max(longest, number.isEmpty() ? 0 : Long.parseLong(number));
    }
    System.out.println(what + ": at most " + longest + " ms without a leader");
    assertThat(longest).as(what + " took " + longest + " ms").isLessThan(mostMillis);
  }

  private void awaitLeaderAfter(String what, long begun) {
    execute("until primacy status --config n1.conf >../../status.txt 2>&1; do sleep 0.2; done");
    report(what, begun);
  }

  private static void report(String what, long begun) {
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
    System.out.println(what + ": a leader after " + millis + " ms");
    assertThat(millis).as(what + " took " + millis + " ms").isLessThan(120_000);
  }

  private String sql(String sql) throws SQLException {
    try (Connection connection = servers.get(0).dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      if (!statement.execute(sql)) {
        return "";
      }
      try (ResultSet rows = statement.getResultSet()) {
        return rows.next() ? String.valueOf(rows.getString(1)) : "";
      }
    }
  }

  private static String text(Path file) {
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException e) {
      return e.toString();
    }
  }
}
