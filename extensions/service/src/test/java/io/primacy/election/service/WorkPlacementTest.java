package io.primacy.election.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.election.tck.sim.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One application that runs as web instances without jobs, and as workers. */
class WorkPlacementTest {

  private static final Duration SOON = Duration.ofSeconds(30);
  private static final Actor OPERATOR = new Actor("ada", "test");

  private final VirtualTime time = VirtualTime.seeded(1);
  private final SimulatedStore store = SimulatedStore.in(time);
  private final Map<String, Elections> nodes = new LinkedHashMap<>();
  private final List<String> warnings = new ArrayList<>();

  @Test
  void aWorkerLeadsWhateverThePrioritiesAre() {
    start("web", priority(Candidacy.HIGHEST));
    assertLeader("web");
    start("worker", priority(Candidacy.LOWEST), "pay");
    assertLeader("worker");
  }

  @Test
  @Tag("slow")
  void theLeadershipPassesFromWorkerToWorker() {
    start("worker-1", priority(0), "pay");
    start("web", priority(500));
    start("worker-2", priority(-5).withFailback(Failback.after(Duration.ofSeconds(1))), "pay");

    store.disconnect("worker-1");

    time.advance(SOON);
    assertLeader("worker-2");
    assertEquals(List.of("worker-1", "worker-2"), history("web"));
  }

  @Test
  @Tag("slow")
  void prioritiesOrderTheInstancesWithoutWorkAfterTheLastWorkerHasCrashed() {
    start("worker", priority(0), "pay");
    start("web-1", priority(1));
    start("web-2", priority(2));

    store.disconnect("worker");

    assertLeader("web-2");
    assertEquals(2, view("web-2").candidate("web-2").orElseThrow().priority());
  }

  /* Failback would refuse after twelve moves. */
  @Test
  @Tag("slow")
  void aWorkerLeadsAfterEachOfManyRestarts() {
    start("web", priority(0));
    for (int i = 0; i < 14; i++) {
      start("worker-" + i, priority(0), "pay");
      assertLeader("worker-" + i);
      var _ = nodes.get("worker-" + i).closeAsync();
      assertLeader("web");
    }
  }

  @Test
  @Tag("slow")
  void aNodeThatPublishesNoWorkIsNotTakenForAWorker() {
    start("web", priority(0));
    nodes.put("old", store.elections("old"));
    var _ = nodes.get("old").election("ledger").campaign(Candidacy.plain());
    assertLeader("web");
  }

  @Test
  @Tag("slow")
  void theHandoverWaitsForTheEndOfAPause() {
    start("web", priority(0));
    set(Directive.pause(Optional.empty(), Duration.ofMinutes(2), OPERATOR, now()));
    start("worker", priority(0), "pay");
    assertLeader("web");
    time.advance(Duration.ofMinutes(2));
    assertLeader("worker");
  }

  @Test
  @Tag("slow")
  void anOperatorCanPreferAnInstanceWithoutWork() {
    start("web", priority(0));
    set(Directive.prefer("web", OPERATOR, now()));
    start("worker", priority(0), "pay");
    assertLeader("web");
  }

  @Test
  @Tag("slow")
  void differentJobsAreReportedAfterTheTimeOfADeployment() {
    start("web", priority(0));
    start("old", priority(0), "pay");
    start("new", priority(0), "pay", "remind");
    time.advance(WorkPlacement.MAX_DEPLOYMENT_TIME.minusMinutes(1));
    assertEquals(List.of(), warnings);

    time.advance(Duration.ofMinutes(5));

    assertEquals(2, warnings.size(), warnings::toString);
    assertThat(warnings).anyMatch(text -> text.contains("new has pay, remind, unlike old."));
  }

  @Test
  @Tag("slow")
  void aFinishedDeploymentIsNotReported() {
    start("old", priority(0), "pay");
    start("new-1", priority(0), "pay", "remind");
    start("new-2", priority(0), "remind", "pay");
    store.disconnect("old");
    var _ = nodes.get("old").closeAsync();
    time.advance(WorkPlacement.MAX_DEPLOYMENT_TIME.plusMinutes(1));
    assertEquals(List.of(), warnings.stream().filter(text -> !text.contains("old has")).toList());
  }

  private long now() {
    return time.time().wallMillis();
  }

  private void set(Directive directive) {
    var _ = nodes.get("web").operations().set("ledger", directive);
  }

  private static Candidacy priority(int priority) {
    return Candidacy.plain().withPriority(priority);
  }

  private void start(String node, Candidacy candidacy, String... jobs) {
    Elections elections = store.elections(node);
    nodes.put(node, elections);
    ElectionService.builder(elections)
        .environment(time)
        .warnings(warnings::add)
        .candidate("ledger", candidacy)
        .work("ledger", Set.of(jobs))
        .build()
        .start();
    time.advance(Duration.ofSeconds(3));
  }

  private void assertLeader(String expected) {
    time.advance(SOON);
    assertEquals(
        List.of(expected),
        nodes.keySet().stream()
            .filter(node -> nodes.get(node).election("ledger").leadership().isPresent())
            .toList());
  }

  private ElectionView view(String node) {
    return nodes.get(node).election("ledger").view().orElseThrow();
  }

  private List<String> history(String node) {
    return view(node).transitions().stream().flatMap(change -> change.node().stream()).toList();
  }
}
