package io.primacy.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.postgres.PostgresServer;
import io.primacy.testing.Platform;
import io.primacy.testing.Processes;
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
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Two PostgreSQL servers under Patroni and etcd, behind HAProxy, from Debian's packages. */
final class Patroni implements AutoCloseable {

  private static final String PATRONI = "/usr/bin/patroni";
  private static final String ETCD = "/usr/bin/etcd";
  private static final String POSTGRES = "/usr/lib/postgresql";

  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();

  enum Replication {
    SYNCHRONOUS,
    ASYNCHRONOUS
  }

  record Member(String name, int port, int api) {}

  private final Replication replication;
  private final Path data;
  private final Path logs;
  private final Deque<Process> processes = new ArrayDeque<>();
  private final List<Member> members = new ArrayList<>(); // The primary comes first.
  private final Map<String, Process> supervisors = new HashMap<>();
  private final List<ProcessHandle> frozen = new ArrayList<>();
  private final Haproxy proxy;
  private int etcd;

  Patroni(Replication replication, Path data) throws IOException {
    Platform.require(
        Stream.of(PATRONI, ETCD, POSTGRES).map(Path::of).allMatch(Files::exists),
        "the Debian packages patroni, python3-etcd, etcd-server and postgresql");
    this.replication = replication;
    this.data = data;
    proxy = new Haproxy();
    logs = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "patroni-");
    Timeline.note("Patroni's logs are in " + logs);
  }

  void start() throws IOException {
    etcd = startEtcd();
    awaitRole(startMember("db1"), "primary");
    awaitRole(startMember("db2"), "replica");
    proxy.startForPatroni(members.get(0), members.get(1));
    awaitStandby();
  }

  /** A superuser's URL, through HAProxy. */
  String url() {
    return "jdbc:postgresql://" + proxy.address() + "/postgres?user=postgres&socketTimeout=20";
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

  /** The printed settings of a pool that connects through HAProxy. */
  String poolSettings() throws IOException {
    return proxy.poolSettings("postgresql");
  }

  /** The printed settings of a pool that lists both servers. */
  String poolSettingsWithoutProxy() throws IOException {
    String hosts =
        members.stream().map(each -> "127.0.0.1:" + each.port()).collect(Collectors.joining(","));
    return Manual.example(Manual.REPLICATED_DATABASE, "//db1,db2/").replace("db1,db2", hosts);
  }

  /** Connects a user to the database of the same name, directly on the current primary. */
  DataSource primary(String user) {
    return new DriverManagerDataSource(
        "jdbc:postgresql://127.0.0.1:%d/%s?user=%s&socketTimeout=120"
            .formatted(members.get(0).port(), user, user));
  }

  /** Runs one of PostgreSQL's programs against the primary. */
  void runClient(String program, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                newestPostgres().resolve(program).toString(),
                "--host=127.0.0.1",
                "--port=" + members.get(0).port(),
                "--username=postgres"));
    command.addAll(List.of(arguments));
    Processes.run(command, logs.resolve(program + ".log"));
  }

  /** Keeps all later commits from the standby. */
  void stallReplication() {
    long sender =
        new JdbcTemplate(primary("postgres"))
            .queryForObject("select pid from pg_stat_replication", Long.class);
    freeze(ProcessHandle.of(sender).orElseThrow());
  }

  /** The primary and its Patroni stop answering, but their connections stay open. */
  void freezePrimary() throws IOException {
    String name = members.get(0).name();
    supervisors.get(name).descendants().forEach(this::freeze);
    String pid = Files.readAllLines(data.resolve(name).resolve("postmaster.pid")).get(0);
    ProcessHandle postmaster = ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    freeze(postmaster);
    postmaster.descendants().forEach(this::freeze);
  }

  void killPrimary() throws IOException {
    freezePrimary();
    killFrozen();
  }

  private void freeze(ProcessHandle process) {
    if (Processes.trySignal("STOP", process.pid())) {
      frozen.add(process);
    }
  }

  private void killFrozen() {
    frozen.forEach(ProcessHandle::destroyForcibly);
    frozen.clear();
  }

  /**
   * Deletes the lost primary's key in etcd, as its expiry would, and returns the time of the
   * promotion.
   */
  Instant failOver() throws IOException, InterruptedException {
    String key = Base64.getEncoder().encodeToString("/service/ledger/leader".getBytes(UTF_8));
    HttpResponse<String> answer =
        request(etcd, "POST", "v3/kv/deleterange", "{\"key\": \"" + key + "\"}");
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    Collections.reverse(members);
    JdbcTemplate successor = new JdbcTemplate(primary("postgres"));
    Timeline.waitFor("the standby is promoted")
        .until(() -> successor.queryForObject("select not pg_is_in_recovery()", Boolean.class));
    return Instant.now();
  }

  /** After a failover, starts the former primary again with a new copy of the database. */
  void replaceStandby() throws IOException {
    killFrozen();
    Member lost = members.get(1);
    Files.move(data.resolve(lost.name()), data.resolve(lost.name() + "-lost-" + processes.size()));
    startPatroni(lost);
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
    Timeline.waitFor("the standby streams").until(() -> holds(streams));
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

  private Member startMember(String name) throws IOException {
    Member member = new Member(name, FreePorts.one(), FreePorts.one());
    members.add(member);
    startPatroni(member);
    return member;
  }

  private void startPatroni(Member member) throws IOException {
    String name = member.name();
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
    List<String> command = new ArrayList<>(PostgresServer.asOwnerOf(data));
    command.addAll(List.of(program));
    processes.push(Supervisor.start(command, data, logs.resolve(name + ".log")));
    supervisors.put(name, processes.getFirst());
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
    killFrozen();
    proxy.close();
    for (Process process : processes) {
      Supervisor.stop(process);
    }
  }
}
