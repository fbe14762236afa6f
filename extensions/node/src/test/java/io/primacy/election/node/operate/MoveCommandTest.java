package io.primacy.election.node.operate;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Leadership;
import io.primacy.election.StoreMove;
import io.primacy.election.node.Commands;
import io.primacy.election.node.Commands.Answer;
import io.primacy.election.node.backends.InstalledBackends;
import io.primacy.election.node.console.Json;
import io.primacy.election.service.internal.ClusterSnapshot;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Help.Ansi;

/** What the commands say before and after a move between two namespaces of one voter. */
@Timeout(600)
class MoveCommandTest {

  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir Path directory;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final int port = FreePorts.inRows(1, 2).get(0);
  private final String address = "127.0.0.1:" + (port + 1);
  private final String url = "raft://" + address;

  @AfterEach
  void close() throws Exception {
    Collections.reverse(opened);
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  @Tag("service")
  void eachCommandNamesThePhaseAndTheNextStep() throws Exception {
    openVoter();
    String file = file("");
    Elections before = campaign(config("n1").namespace("old"));
    before.election("ledger").awaitLeadership(LIMIT);
    expect(0, "Not ready: n1. Restart", "status", "-c", file);
    expect(1, "Nothing was moved. Not ready: n1.", "move", "--yes", "-c", file);

    before.close();
    Leadership leadership =
        campaign(
                config("n1")
                    .namespace("new")
                    .moveFrom(raft())
                    .set("election.move-from.namespace", "old")
                    .set("election.move-from.raft.connect", address))
            .election("ledger")
            .awaitLeadership(LIMIT);
    await("n1 is ready")
        .atMost(LIMIT)
        .until(() -> run("status", "-c", file).contains("Run 'primacy move'"));
    assertThat(run("doctor", "-c", file))
        .contains("move: preparing, from raft (", "good new store's settings");
    expect(2, "Ready: n1. This moves 3 records", "move", "--json", "-c", file);

    String led = "Moved. ledger is led by n1, token " + leadership.token().value();
    expect(
        0,
        led,
        "move",
        "--yes",
        "--url",
        url,
        "-n",
        "new",
        "--from",
        url,
        "--from-namespace",
        "old",
        "--reason",
        "CHG-17");

    expect(0, "already complete", "move", "-c", file);
    expect(0, "\"phase\":\"moved\"", "status", "--json", "-c", file);
    expect(0, "Namespace old is not shown.", "status", "--url", url);
    expect(69, "(CHG-17). Configure that store", "status", "--url", url, "-n", "old");
    expect(
        69,
        "have moved to raft",
        "repair",
        "ledger",
        "--lease",
        "10s",
        "--reason",
        "t",
        "--yes",
        "--url",
        url,
        "-n",
        "old");
    assertThat(leadership.isHeld()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "PREPARING, zookeeper",
    "MOVING, zookeeper and raft",
    "MOVED, raft",
    ", zookeeper or raft"
  })
  void statusNamesTheStoreThatHoldsTheRecords(StoreMove.Phase phase, String store) {
    ElectionsConfig both =
        config("n1")
            .moveFrom(InstalledBackends.providers().get("zookeeper"))
            .set("election.move-from.zookeeper.connect", address)
            .build();
    MoveReport move = new MoveReport("", Json.object(), Verdict.NOTE, Optional.ofNullable(phase));
    ClusterSnapshot empty =
        new ClusterSnapshot(
            List.of(), Map.of(), List.of(), List.of(), List.of(), StatusReportTest.NOW);

    assertThat(new StatusReport(both, empty, Optional.of(move), false).text(Ansi.OFF))
        .contains(" on " + store + ", read at");
  }

  @Test
  void onlyAStoreWithAServiceForTheLeaderGetsAWarning() {
    ElectionsConfig.Builder old =
        ElectionsConfig.builder()
            .node("n1")
            .provider(InstalledBackends.providers().get("kubernetes"));
    assertThat(MoveCommand.lostServiceWarning(old.build())).isEmpty();

    old.set("election.kubernetes.endpoint-slice", "payments-leader");
    assertThat(MoveCommand.lostServiceWarning(old.build()).orElseThrow())
        .contains("EndpointSlice payments-leader without an address");
  }

  @Test
  void theOldStoreMustBeNamedOnce() throws IOException {
    expect(2, "Name the old store with --from URL", "move", "--url", url);
    expect(2, "belong to --from URL", "move", "--url", url, "--from-user", "ann");
    expect(2, "leave out --from", "move", "-c", file(""), "--from", url);
    expect(
        78,
        "Closest: primacy.election.move-from.raft.connect",
        "move",
        "-c",
        file(", raft.conect = x"));
  }

  @Test
  void theOldStoreNeverGetsTheCredentialsOfTheNewOne() {
    String database = "jdbc:postgresql://127.0.0.1/shop";
    Map<String, String> ofNew = Map.of("PRIMACY_USER", "new", "PRIMACY_PASSWORD", "secret");
    Map<String, String> ofOld = Map.of("PRIMACY_FROM_USER", "old", "PRIMACY_FROM_PASSWORD", "x");

    assertThat(StoreOptions.oldStore(database, null, Map.of(), ofNew).store().settings().toString())
        .doesNotContain("user =", "password =");
    assertThat(StoreOptions.oldStore(database, null, Map.of(), ofOld).store().settings().toString())
        .contains("user = old", "password = ***");
  }

  @Test
  void aListingShowsOnlyWhatBelongsToTheOldStore() {
    Set<String> ofOld = Set.of("old/elections/a", "new/elections/stranger");
    Set<String> ofNew = Set.of("new/elections/b", "other/elections/c");

    assertThat(StoreListing.merge(ofOld, "old", ofNew, "new"))
        .containsExactlyInAnyOrder("new/elections/a", "new/elections/b");
  }

  @Test
  void aStoreWithNothingButAMoveCanBeAcceptedWithoutANamespace() {
    assertThat(new StoreContents(Set.of("new/moves/store")).containsOnlyMove()).isTrue();
    assertThat(new StoreContents(Set.of("a/moves/store", "a/elections/x")).containsOnlyMove())
        .isTrue();
    assertThat(new StoreContents(Set.of("a/moves/store", "b/elections/x")).containsOnlyMove())
        .isFalse();
    assertThat(new StoreContents(Set.of()).containsOnlyMove()).isFalse();
  }

  private void expect(int code, String text, String... command) {
    Answer answer = answer(command);
    assertThat(text(answer)).contains(text);
    assertThat(answer.code()).as(text(answer)).isEqualTo(code);
  }

  private String run(String... command) {
    return text(answer(command));
  }

  private static Answer answer(String... command) {
    List<String> line = new ArrayList<>(List.of(command));
    line.addAll(List.of("--wait", "1m"));
    return Commands.run(line.toArray(String[]::new));
  }

  private static String text(Answer answer) {
    return (answer.out() + answer.err()).replaceAll("\\s+", " ");
  }

  private String file(String moreOfOldStore) throws IOException {
    String text =
        """
        primacy.election {
          namespace = new, provider = raft, raft.connect = "%s"
          move-from { namespace = old, provider = raft, raft.connect = "%s" %s }
        }
        """;
    return Files.writeString(
            Files.createTempFile(directory, "command", ".conf"),
            text.formatted(address, address, moreOfOldStore))
        .toString();
  }

  private static ElectionProvider raft() {
    return InstalledBackends.providers().get("raft");
  }

  private ElectionsConfig.Builder config(String node) {
    return ElectionsConfig.builder()
        .node(node)
        .provider(raft())
        .set("election.raft.connect", address);
  }

  private void openVoter() {
    ElectionsConfig config =
        ElectionsConfig.builder()
            .node("w")
            .provider(raft())
            .set("election.raft.members", "w=127.0.0.1:" + port)
            .set("election.raft.log-dir", directory.resolve("log").toString())
            .build();
    opened.add(config.provider().open(config.backendContext(Environment.system())));
  }

  private Elections campaign(ElectionsConfig.Builder config) {
    Elections node = Elections.open(config.build());
    opened.add(node);
    node.election("ledger").campaign(Candidacy.plain(), Contender.withoutWork());
    return node;
  }
}
