package io.primacy.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.wire.FreePorts;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.Platform;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;

/** Two PostgreSQL servers under Patroni and etcd, behind HAProxy, from Debian's packages. */
final class Patroni implements AutoCloseable {

  private static final String PATRONI = "/usr/bin/patroni";
  private static final String ETCD = "/usr/bin/etcd";
  private static final String HAPROXY = "/usr/sbin/haproxy";
  private static final String POSTGRES = "/usr/lib/postgresql";

  /* Stops the program when the pipe from this JVM closes, so also if the test is killed. */
  private static final String SUPERVISOR =
      "\"$@\" </dev/null & trap '' HUP INT TERM; read -r line; kill $!; wait";

  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  enum Replication {
    SYNCHRONOUS,
    ASYNCHRONOUS
  }

  private record Member(String name, int port, int api) {}

  private final Replication replication;
  private final Path data;
  private final Path logs;
  private final Deque<Process> processes = new ArrayDeque<>();
  private final List<Member> members = new ArrayList<>(); // The primary comes first.
  private int port;

  Patroni(Replication replication, Path data) throws IOException {
    Platform.require(
        Stream.of(PATRONI, ETCD, HAPROXY, POSTGRES).map(Path::of).allMatch(Files::exists),
        "the Debian packages patroni, python3-etcd, etcd-server, haproxy and postgresql");
    this.replication = replication;
    this.data = data;
    logs = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "patroni-");
    Timeline.note("Patroni's logs are in " + logs);
  }

  void start() throws IOException {
    int etcd = startEtcd();
    awaitRole(startMember("db1", etcd), "primary");
    awaitRole(startMember("db2", etcd), "replica");
    startHaproxy();
    awaitStandby();
  }

  /** A superuser's URL, through HAProxy. */
  String url() {
    return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=postgres&socketTimeout=20";
  }

  /** Does what {@code patronictl switchover} does, and waits until the old primary is a standby. */
  void switchOver() throws IOException, InterruptedException {
    String body =
        "{\"leader\": \"%s\", \"candidate\": \"%s\"}"
            .formatted(members.get(0).name(), members.get(1).name());
    HttpResponse<String> answer = request(members.get(0).api(), "POST", "switchover", body);
    // Patroni answers 503 if the switchover takes longer than it waits.
    assertThat(answer.statusCode()).as(answer.body()).isIn(200, 503);
    Collections.reverse(members);
    awaitRole(members.get(0), "primary");
    awaitStandby();
  }

  /** Whether a new connection reaches a server that accepts writes. */
  boolean hasPrimary() {
    return holds("select not pg_is_in_recovery()");
  }

  private void awaitStandby() {
    String state = replication == Replication.SYNCHRONOUS ? "sync" : "async";
    awaitRole(members.get(1), state);
    String streams =
        "select state = 'streaming' and sync_state = '" + state + "' from pg_stat_replication";
    // A new HAProxy uses both members until its first checks, so one answer is not enough.
    Timeline.waitFor("the standby streams")
        .during(Duration.ofSeconds(2))
        .until(() -> holds(streams));
  }

  private boolean holds(String query) {
    try (Connection connection = DriverManager.getConnection(url());
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      return rows.next() && rows.getBoolean(1);
    } catch (SQLException noPrimary) {
      return false;
    }
  }

  private static void awaitRole(Member member, String role) {
    awaitOk(member.name() + " is " + role, member.api(), role);
  }

  private static void awaitOk(String meaning, int port, String path) {
    Timeline.waitFor(meaning)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> request(port, "GET", path, "").statusCode() == 200);
  }

  private static HttpResponse<String> request(int port, String method, String path, String body)
      throws IOException, InterruptedException {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(Duration.ofMinutes(1))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private int startEtcd() throws IOException {
    int clients = FreePorts.one();
    String peer = "http://127.0.0.1:" + FreePorts.one();
    launch(
        "etcd",
        ETCD,
        "--data-dir=" + data.resolve("etcd"),
        "--listen-client-urls=http://127.0.0.1:" + clients,
        "--advertise-client-urls=http://127.0.0.1:" + clients,
        "--listen-peer-urls=" + peer,
        "--initial-advertise-peer-urls=" + peer,
        "--initial-cluster=default=" + peer);
    awaitOk("etcd is healthy", clients, "health");
    return clients;
  }

  private Member startMember(String name, int etcd) throws IOException {
    Member member = new Member(name, FreePorts.one(), FreePorts.one());
    members.add(member);
    Map<String, Object> values =
        Map.ofEntries(
            Map.entry("name", name),
            Map.entry("etcd", etcd),
            Map.entry("api", member.api()),
            Map.entry("port", member.port()),
            Map.entry("synchronous", replication == Replication.SYNCHRONOUS),
            Map.entry("programs", newestPostgres()),
            Map.entry("data", data));
    launch(name, PATRONI, configure("patroni.yml", name + ".yml", values));
    return member;
  }

  private void startHaproxy() throws IOException {
    port = FreePorts.one();
    String servers =
        members.stream()
            .map(m -> "  server %s 127.0.0.1:%d check port %d".formatted(m.name, m.port, m.api))
            .collect(Collectors.joining("\n"));
    String file = configure("haproxy.cfg", "haproxy.cfg", Map.of("port", port, "servers", servers));
    launch("haproxy", HAPROXY, "-db", "-f", file);
  }

  private String configure(String template, String file, Map<String, Object> values)
      throws IOException {
    String text = new ClassPathResource(template).getContentAsString(UTF_8);
    for (Map.Entry<String, Object> value : values.entrySet()) {
      text = text.replace("${" + value.getKey() + "}", value.getValue().toString());
    }
    return Files.writeString(data.resolve(file), text).toString();
  }

  private void launch(String name, String... program) throws IOException {
    List<String> command = new ArrayList<>(List.of("sh", "-c", SUPERVISOR, name));
    command.addAll(PostgresServer.asOwnerOf(data));
    command.addAll(List.of(program));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(data.toFile())
            .redirectErrorStream(true)
            .redirectOutput(logs.resolve(name + ".log").toFile());
    // Variables such as PGHOST or ETCD_ENDPOINTS would override the configuration.
    builder.environment().keySet().retainAll(List.of("PATH"));
    processes.push(builder.start());
  }

  private static Path newestPostgres() throws IOException {
    try (Stream<Path> versions = Files.list(Path.of(POSTGRES))) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(programs -> Files.exists(programs.resolve("initdb")))
          .max(Comparator.naturalOrder())
          .orElseThrow(() -> Platform.lacks("the Debian package postgresql"));
    }
  }

  /* In reverse order, because Patroni needs etcd to stop promptly. */
  @Override
  public void close() throws IOException {
    for (Process process : processes) {
      process.getOutputStream().close();
      Timeline.waitFor("a server stops").until(() -> !process.isAlive());
    }
  }
}
