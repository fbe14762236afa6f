package io.primacy.lab.operations;

import static io.primacy.lab.operations.MadeUpCluster.cluster;
import static io.primacy.lab.operations.MadeUpCluster.healthy;
import static io.primacy.lab.operations.MadeUpCluster.paused;
import static io.primacy.lab.operations.MadeUpCluster.withoutLeader;
import static io.primacy.lab.operations.MadeUpCluster.withoutSuccessor;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.node.console.Json;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** What the status page shows, and where. Needs the commands chromium and chromedriver. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("soak")
class StatusPageContentTest {

  private static MadeUpStatusPage page;
  private static Browser browser;

  @BeforeAll
  static void start() throws Exception {
    page = new MadeUpStatusPage();
    browser = page.browser();
  }

  @AfterAll
  static void stop() {
    page.close();
  }

  @BeforeEach
  void useADesktop() throws Exception {
    browser.resize(1280, 800);
  }

  @AfterEach
  void noScriptHasFailed() throws Exception {
    assertThat(browser.exceptions()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"100, 1280, 800", "100, 390, 844", "1000, 1280, 800", "1000, 390, 844"})
  void theWorstProblemIsOnTheFirstScreenAndOneClickFromItsRowAndDirective(
      int count, int width, int height) throws Exception {
    browser.resize(width, height);
    ObjectNode[] elections = tenants(count);
    elections[count - 2] = paused(healthy("reports"), Duration.ofHours(1));
    elections[count - 1] = paused(withoutLeader("ledger"), Duration.ofHours(1));

    page.open(cluster(elections));

    browser.awaitText(
        "#summary",
        "1 election without a leader \u00b7 1 paused election \u00b7 %d elections without a successor"
            .formatted(count - 2));
    assertThat(browser.texts("#problems a")).startsWith("ledger", "reports", "tenant-0").hasSize(5);
    assertThat(browser.texts("#elections .name")).startsWith("ledger", "reports", "tenant-0");
    awaitInView("#problems li:last-child button");

    browser.click("#problems a");
    awaitInView("tr:focus");
    assertThat(browser.texts("tr:focus").getFirst()).contains("ledger", "paused", "alice: upgrade");

    browser.evaluate("String(scrollTo(0, document.body.scrollHeight))");
    awaitInView("footer");
    awaitInView("#summary");
    awaitInView("#age");
  }

  @Test
  void thePageSaysThatItLeavesElectionsOutAndReachesThemAll() throws Exception {
    page.open(cluster(tenants(1000)));
    browser.awaitText("#elections", "Showing 100 of 1,000");

    browser.click("#problems button");
    browser.click("#problems a[href$='tenant-999']");
    awaitInView("tr:focus");
    assertThat(browser.texts("tr:focus .name")).containsExactly("tenant-999");

    browser.click("#elections .rest button");
    assertThat(browser.texts("#elections .name")).hasSize(1000);
  }

  @Test
  void theFilterNarrowsTheSectionsButNotTheBanner() throws Exception {
    page.open(cluster(withoutLeader("ledger"), paused(healthy("Reports"), Duration.ofHours(1))));
    browser.awaitText("#elections", "ledger");

    browser.type("#filter", " rEP");

    assertThat(browser.texts("#content").getFirst())
        .contains("Reports", "Showing 1 of 2")
        .doesNotContain("ledger");
    browser.click("#summary a");
    assertThat(browser.texts("#problems li:focus a")).containsExactly("ledger");

    browser.type("#filter", "(");
    browser.awaitText("#elections", "No election matches the filter.");
  }

  @Test
  void pausesShareARowOnlyIfTheyEndTogetherAndHideNoStandby() throws Exception {
    page.open(
        cluster(
            paused(healthy("a"), Duration.ofMinutes(2)),
            paused(healthy("b"), Duration.ofHours(3)),
            paused(healthy("c"), Duration.ofHours(3).plusMillis(20))));

    browser.awaitText("#directives", "2 h 59 min left");
    assertThat(browser.texts("#directives tbody th")).containsExactly("a", "bc");
    assertThat(browser.texts("[data-column='Possible successors'] .node"))
        .containsExactly("n2", "n2", "n2");
  }

  @ParameterizedTest
  @ValueSource(ints = {390, 920, 1280})
  void longNamesHideNothing(int width) throws Exception {
    browser.resize(width, 800);
    String first = "x".repeat(60) + "1" + "x".repeat(60);
    String second = first.replace('1', '2');

    page.open(cluster(paused(healthy(first), Duration.ofHours(1)), withoutLeader(second)));

    browser.awaitText("#timeline", first);
    assertThat(browser.texts(".lane > span")).contains(first, second);
    assertThat(
            browser.evaluate(
"""
[...document.querySelectorAll('html, section, tbody th, td, .lane > span')]
  .filter(each => each.scrollWidth > each.clientWidth).map(each => each.outerHTML).join()\
"""))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "#filter",
        "#period",
        "#problems a[href$=b]",
        "#directives a[href$=b]",
        "[id='elections/b']",
        "footer a"
      })
  void anUpdateKeepsTheFocus(String selector) throws Exception {
    Duration hour = Duration.ofHours(1);
    page.open(cluster(paused(healthy("a"), hour), paused(healthy("b"), hour)));
    browser.awaitText("#summary", "2 paused elections");
    browser.evaluate(
        "String((window.focused = document.querySelector(`%s`)).focus())".formatted(selector));

    page.answer(
        cluster(paused(healthy("b"), hour), paused(healthy("a"), hour), withoutLeader("c")));

    browser.awaitText("#elections", "no leader");
    assertThat(browser.evaluate("document.activeElement === focused")).isEqualTo("true");
  }

  /* Each step of the time axis is drawn: with all times, the page would never appear. */
  @ParameterizedTest
  @ValueSource(
      strings = {"0001-01-01T00:00:00Z", "9999-12-31T23:59:59Z", "-251543-01-01T00:00:00Z"})
  void anyTimeCanBeShown(String time) throws Exception {
    String cluster =
        """
        {"node": "n1", "problem": null, "age_ms": 0, "status": {"namespace": "test",
          "read_at": "2026-01-01T00:00:00Z", "provider": "none", "elections": [{"election": "ledger",
            "leader": {"node": "n1", "incarnation": 1}, "token": 2, "since": "TIME", "confirmed": true,
            "candidates": [], "successors": [], "request": null, "cleared": [],
            "directives": [{"kind": "pause", "node": "n1", "by": "a", "reason": "b", "at": "TIME",
              "until": "TIME"}],
            "transitions": [{"at": "TIME", "token": 1, "cause": "claim", "from": null, "leader": "n1",
              "without_leader_ms": 9223372036854775807, "by": null, "reason": null}]}]}}
        """
            .replace("TIME", time);
    show(
        cluster,
        "document.querySelector('#timeline h2')?.textContent === 'Leaders over time'",
        "document.getElementById('age').textContent.startsWith('Live')");
  }

  @Test
  void jobsShardsAndVotersAreShownAndALongReasonBreaksNoName() throws Exception {
    String cluster =
        """
        {"node": "n1", "problem": null, "age_ms": 0, "status": {"namespace": "test",
          "read_at": "2026-01-01T00:00:00Z", "provider": "raft",
          "elections": [{"election": "reports", "leader": {"node": "n1", "incarnation": 1},
            "leader_state": "leads", "work": "starting", "token": 2, "candidates": [],
            "successors": [], "cleared": [], "transitions": [],
            "directives": [{"kind": "prefer", "node": "n1", "by": "alice", "reason": "REASON",
              "at": "2026-01-01T00:00:00Z"}],
            "jobs": [{"job": "daily", "result": "failed", "took_ms": 5, "missed_runs": 0,
              "problem": "failed in its last run"}]}],
          "shard_groups": [{"group": "flows", "shards": 2, "owned": {"n1": 1},
            "problems": [{"shard": "1", "problem": "no-owner"}]}],
          "voter_groups": [{"store": "raft", "in_use": true, "summary": "w does not answer",
            "voters": [{"name": "w", "state": "unreachable"}]}]}}
        """
            .replace("REASON", "a long reason ".repeat(14));
    show(
        cluster,
        "/without an owner.*1 of 2.*w does not answer.*is starting.*daily: failed/"
            + ".test(document.getElementById('problems').textContent)",
        "document.querySelectorAll('#jobs, #shards, #voters').length === 3",
        "document.querySelector('#elections .name')" + ".getClientRects().length === 1");
  }

  @Test
  void aFailedStartIsMarkedButNotTheHourOfWorkBeforeAFailure() throws Exception {
    String cluster =
        """
        {"node": "n1", "problem": null, "age_ms": 0, "status": {"namespace": "test",
          "read_at": "2026-01-01T01:02:00Z", "provider": "none", "elections": [{"election": "ledger",
            "leader": {"node": "n1", "incarnation": 1}, "token": 3, "candidates": [],
            "successors": [], "cleared": [], "directives": [], "transitions": [
              {"at": "2026-01-01T00:00:00Z", "token": 1, "cause": "claim", "leader": "n1"},
              {"at": "2026-01-01T01:00:00Z", "token": 2, "cause": "transfer", "from": "n1",
                "leader": "n2", "work_failed": true},
              {"at": "2026-01-01T01:01:00Z", "token": 3, "cause": "transfer", "from": "n2",
                "leader": "n1", "work_failed": true}]}]}}
        """;
    String marks = "[...document.querySelectorAll('svg .failed')]";
    show(
        cluster,
        marks + ".map(mark => mark.textContent.slice(0, 2)).join() === 'n1,n2'",
        marks + ".map(mark => mark.getBBox().width > 7).join() === 'false,true'");
  }

  /** Opens the page with this answer for /cluster, and waits for each JavaScript condition. */
  private static void show(String cluster, String... conditions) throws Exception {
    page.open((ObjectNode) Json.parse(cluster).orElseThrow());
    for (String condition : conditions) {
      browser.await(condition);
    }
  }

  private static ObjectNode[] tenants(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> withoutSuccessor("tenant-" + i))
        .toArray(ObjectNode[]::new);
  }

  /** Waits until an element is within the window, and nothing covers its top. */
  private static void awaitInView(String selector) throws Exception {
    browser.await(
"""
[...document.querySelectorAll(`%s`)].some(each => {
  const box = each.getBoundingClientRect();
  return box.bottom <= innerHeight + 1 && each.contains(document.elementFromPoint(box.x + box.width / 2, box.y + 2));
})\
"""
            .formatted(selector));
  }
}
