package io.primacy.recovery;

import static io.primacy.recovery.CheckedNodes.OPERATOR;
import static io.primacy.recovery.CheckedNodes.get;
import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.NodeStatus;
import io.primacy.recovery.CheckedNodes.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each test provokes a message that asks an operator to act, does what it says, and expects a
 * leader.
 */
@Tag("service")
abstract class AdviceScenarios {

  static final Duration LEASE = Duration.ofSeconds(4);

  @TempDir Path directory;
  Server primary;
  CheckedNodes cluster;
  private final List<Server> servers = new ArrayList<>();

  abstract Server startServer();

  /** Makes the tables what a dump without data would have created. */
  abstract void removeData(Server copy) throws Exception;

  @BeforeEach
  final void start() throws Exception {
    primary = started(startServer());
    cluster = newCluster("production");
  }

  @AfterEach
  final void stop() throws Exception {
    try {
      cluster.close();
    } finally {
      servers.forEach(Server::close);
    }
  }

  /* Blue's tables look untouched, so only the running node knows about green. */
  @Test
  @Tag("soak")
  final void aBlueGreenUpgradeIsRolledBack() throws Exception {
    Server green = started(primary.replica());
    Node node = startLeader(url(primary, green));
    failOver(green);
    cluster.awaitLeaderAbove(cluster.lastToken());
    long onGreen = cluster.lastToken();

    green.crash();
    primary.restart();
    runAdvisedCommand(node.awaitReport("or a former primary"), primary);

    cluster.awaitLeaderAbove(onGreen);
    cluster.stopNodes();
    startLeader(url(primary));
    assertThat(cluster.lastToken()).isGreaterThan(onGreen);
  }

  @Test
  @Tag("soak")
  final void aReplacementIsHealthyWhileItWaitsForALostInstance() throws Exception {
    Server replica = started(primary.replica());
    startLeader(url(primary));
    failOver(replica);
    long before = cluster.lastToken();

    Node replacement = cluster.start("n2", url(replica));
    String report = replacement.awaitReport("did not check in");
    NodeStatus status = ElectionService.builder(replacement.elections).build().status();
    await("a refusal").until(() -> status.session().refusal().isPresent());
    assertThat(status.problem()).isEmpty();
    assertThat(status.warning().orElseThrow()).contains("recover");

    runAdvisedCommand(report, replica);
    cluster.awaitLeaderAbove(before);
  }

  @Test
  @Tag("soak")
  final void aDumpOfProductionGetsTheAdvisedSetting() throws Exception {
    startLeader(url(primary));
    Server laptop = started(startServer());
    primary.dumpInto(laptop);

    try (CheckedNodes local = newCluster("laptop")) {
      String report = local.start("n1", url(laptop)).awaitReport("did not check in");
      assertThat(report).contains("leave the original running");
      Matcher setting =
          find("set primacy\\.election\\." + laptop.store() + "\\.(\\w+) = (\\w+)", report);
      local.stopNodes();
      local.start("n1", url(laptop), setting.group(1), setting.group(2));
      local.awaitAll();
    }
    assertThat(primary.isMarked()).isFalse();
  }

  @Test
  @Tag("soak")
  final void aCloneOfProductionIsAcceptedUnderManualRecovery() throws Exception {
    Server clone = started(primary.replica());
    startLeader(url(primary));
    clone.catchUp(primary);
    clone.promote();

    try (CheckedNodes staging = newCluster("staging")) {
      String report =
          staging.start("n1", url(clone), "recovery", "manual").awaitReport("recovery is manual");
      runAdvisedCommand(find("a copy for .*", report).group(), clone);
      staging.awaitAll();
    }
    assertThat(primary.isMarked()).isFalse();
  }

  @Test
  final void aDumpWithoutDataIsANewStore() throws Exception {
    startLeader(url(primary));
    cluster.stopNodes();
    removeData(primary);

    try (CheckedNodes test = newCluster("test");
        Elections command = command(url(primary))) {
      assertThat(get(command.operations().pendingRecovery())).isEmpty();
      test.start("n1", url(primary), "user", "writer", "recovery", "manual");
      test.start("n2", url(primary), "user", "writer", "recovery", "manual");
      assertThat(get(test.awaitAll().elections.operations().lastRecovery())).isEmpty();
    }
  }

  @Test
  @Tag("soak")
  final void aStoreWithoutNodesIsAccepted() throws Exception {
    Server replica = started(primary.replica());
    startLeader(url(primary));
    cluster.stopNodes();
    failOver(replica);

    try (Elections status = command(url(replica))) {
      String report = get(status.operations().pendingRecovery()).orElseThrow();
      runAdvisedCommand(find("without one, .*", report).group(), replica);
    }

    startLeader(url(replica), "recovery", "manual");
  }

  @Test
  @Tag("soak")
  final void doctorSaysBeforehandWhenAFailoverWillNeedAPerson() throws Exception {
    Server replica = started(primary.replica());
    replica.catchUp(primary);
    Node behindOneAddress = startLeader(url(primary));

    assertThat(warnings(behindOneAddress))
        .contains("one address", "restarted", "primacy accept", "list all", "synchronous")
        .contains("election." + primary.store() + ".recovery = always");
    assertThat(warnings(cluster.start("n2", url(primary, replica))))
        .contains("primacy accept")
        .doesNotContain("one address", "list all");
    assertThat(warnings(cluster.start("n3", url(primary), "recovery", "always")))
        .doesNotContain("primacy accept");
  }

  private static String warnings(Node node) {
    return await("a warning about replicas")
        .until(
            () -> get(node.elections.operations().storeWarnings()).toString(),
            text -> text.contains("a failover can lose"));
  }

  final Node startLeader(String url, String... settings) throws Exception {
    cluster.start("n1", url, settings);
    return cluster.awaitAll();
  }

  final void failOver(Server replica) throws Exception {
    replica.catchUp(primary);
    primary.crash();
    replica.promote();
  }

  /** Like the real command, this one knows nothing of what the nodes remember. */
  final void runAdvisedCommand(String message, Server server) throws Exception {
    boolean force = find("'primacy accept( --force)? --reason ", message).group(1) != null;
    try (Elections command = command(url(server))) {
      get(command.operations().accept(OPERATOR, force));
    }
  }

  private Elections command(String url) {
    return Elections.open(config(url).build().asClientOnly());
  }

  final ElectionsConfig.Builder config(String url) {
    return ElectionsConfig.builder()
        .node("operator")
        .provider(primary.store())
        .lease(LEASE)
        .set("election." + primary.store() + ".url", url)
        .set("election." + primary.store() + ".user", "primacy");
  }

  static Matcher find(String regex, String message) {
    Matcher found = Pattern.compile(regex, Pattern.DOTALL).matcher(message);
    assertThat(found.find()).as("%s in: %s", regex, message).isTrue();
    return found;
  }

  private CheckedNodes newCluster(String name) throws Exception {
    return new CheckedNodes(primary.store(), LEASE, directory.resolve(name));
  }

  final Server started(Server server) {
    servers.add(server);
    return server;
  }

  final String url(Server... listed) {
    return primary.url(List.of(listed).stream().map(Server::address).toArray(String[]::new));
  }
}
