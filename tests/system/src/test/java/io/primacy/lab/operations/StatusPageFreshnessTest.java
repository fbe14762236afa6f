package io.primacy.lab.operations;

import static io.primacy.lab.operations.MadeUpCluster.LEASE;
import static io.primacy.lab.operations.MadeUpCluster.cluster;
import static io.primacy.lab.operations.MadeUpCluster.healthy;
import static io.primacy.lab.operations.MadeUpCluster.leaderSession;
import static io.primacy.lab.operations.MadeUpCluster.unread;
import static io.primacy.lab.operations.MadeUpCluster.withoutLeader;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/**
 * The status page never shows old data as current. Needs the commands chromium and chromedriver.
 */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("soak")
class StatusPageFreshnessTest {

  private static final String HAS_GREEN =
"""
[...document.querySelectorAll('body *')]
  .flatMap(each => [getComputedStyle(each), getComputedStyle(each, '::before')])
  .flatMap(style => [style.color, style.backgroundColor])
  .map(colour => colour.match(/[0-9.]+/g).map(Number))
  .some(([red, green, blue]) => green > red + 4 && green > blue + 4)\
""";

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
  @ValueSource(strings = {"light", "dark"})
  void dataOlderThanALeaseIsNeverGreen(String scheme) throws Exception {
    browser.prefer(scheme);
    ObjectNode ledger = healthy("ledger");
    ledger
        .putArray("jobs")
        .addObject()
        .put("job", "daily")
        .put("result", "succeeded")
        .put("took_ms", 5);
    ObjectNode cluster = cluster(ledger);
    cluster
        .withObject("status")
        .putArray("voter_groups")
        .addObject()
        .put("store", "raft")
        .put("in_use", true)
        .putArray("voters")
        .addObject()
        .put("name", "n1")
        .put("state", "up-to-date");
    openLive(cluster);

    // The node reports no problem, and claims that the next read is not due yet.
    page.answer(cluster.put("age_ms", LEASE.toMillis()).put("refresh_ms", 8 * LEASE.toMillis()));

    browser.awaitText("#summary", "The data is older than a lease");
    assertNothingLooksCurrent();
    browser.awaitText("#elections", "was active");
    browser.awaitText("#timeline .unread", "not read since");
  }

  @Test
  void dataIsLiveOnlyForSecondsHoweverLongTheLease() throws Exception {
    page.open(cluster(healthy("ledger")).put("age_ms", 20_000).put("refresh_ms", 80_000));

    browser.awaitText("#summary", "has a leader");
    assertThat(browser.texts("#age").getFirst()).startsWith("Data is");
  }

  @Test
  void aNodeThatRestartsWithoutTheStoreLeavesTheWarningAndTheAgeCounts() throws Exception {
    openLive(cluster(healthy("ledger")));
    page.dropRequests();
    browser.awaitText("#summary", "n2 does not answer");
    assertNothingLooksCurrent();

    page.answer(unread());

    browser.await("!document.getElementById('summary').textContent.includes('does not answer')");
    browser.click("#period option[value='300000']");
    String age = browser.texts("#age").getFirst();
    browser.await("document.getElementById('age').textContent !== '" + age + "'");
    assertThat(browser.texts("#summary").getFirst()).contains("store", "leaders are unknown");
    assertThat(browser.texts("#elections .name")).containsExactly("ledger");
    assertNothingLooksCurrent();

    page.answer(cluster(healthy("ledger")));
    browser.awaitText("#age", "Live");
  }

  @Test
  void aReportedFailureOfTheStoreCountsAtOnce() throws Exception {
    openLive(cluster(healthy("ledger")));

    page.answer(cluster(healthy("ledger")).put("problem", "the store does not answer n2"));

    browser.awaitText("#summary", "The store does not answer n2.");
    assertNothingLooksCurrent();
  }

  @Test
  void aReadThatHangsIsBlamedOnTheStoreBeforeTheDataIsALeaseOld() throws Exception {
    page.open(cluster(healthy("ledger")).put("age_ms", 1000));

    browser.awaitText("#summary", "The store is down or slow");
    assertNothingLooksCurrent();
  }

  @Test
  void theFirstLoadDuringAnOutageNamesTheStore() throws Exception {
    page.open(unread());

    browser.awaitText("#summary", "The store is down or slow");
    assertThat(browser.texts("#age")).containsExactly("No data yet");
  }

  @Test
  void aRequestThatHangsIsBlamedOnTheNode() throws Exception {
    openLive(cluster(healthy("ledger")));

    page.leaveRequestsUnanswered();

    browser.awaitText("#summary", "n2 does not answer");
    assertNothingLooksCurrent();
  }

  @Test
  void anAnswerThatCannotBeShownIsReported() throws Exception {
    openLive(cluster(healthy("ledger")));

    page.answer(cluster(healthy("ledger").putNull("transitions")));

    browser.awaitText("#summary", "cannot show");
    assertNothingLooksCurrent();
    page.answer(cluster(healthy("ledger")));
    browser.awaitText("#age", "Live");
    assertThat(browser.exceptions()).isNotEmpty();
  }

  /* Only the wall clock runs during a sleep. One script does it all, so no answer comes between. */
  @Test
  void theTimeThatALaptopSleepsCounts() throws Exception {
    openLive(cluster(healthy("ledger")));

    String afterSleep =
        browser.evaluate(
"""
(() => {
  const awake = Date.now() + 3600000;
  Date.now = () => awake;
  document.dispatchEvent(new Event('visibilitychange'));
  return document.getElementById('age').textContent + ', green: ' + %s;
})()\
"""
                .formatted(HAS_GREEN));

    assertThat(afterSleep).isEqualTo("Data is 1 h 0 min old, green: false");
  }

  @Test
  void aHiddenTabIsNotGreenAndCatchesUpWhenItIsShown() throws Exception {
    openLive(cluster(healthy("ledger")));

    setHidden(true);
    assertThat(browser.evaluate(HAS_GREEN)).isEqualTo("false");
    assertThat(browser.evaluate("document.title")).startsWith("(not updated)");

    page.answer(cluster(withoutLeader("ledger")));
    setHidden(false);
    browser.awaitText("#summary", "1 election without a leader");
  }

  @Test
  void aLeaseThatHasRunOutSinceTheReadIsNotGreen() throws Exception {
    ObjectNode ledger = healthy("ledger");
    leaderSession(ledger).put("headroom_ms", 400);

    page.open(cluster(ledger).put("age_ms", 500));

    browser.awaitText("#elections", "was active");
    assertThat(browser.texts("#summary").getFirst()).startsWith("A lease may have expired");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aLeaderThatHasEndedHasNoLeaseWhateverTheSessionOfItsNode(int incarnation) throws Exception {
    ObjectNode ledger = healthy("ledger").put("leader_state", "ended");
    leaderSession(ledger).put("incarnation", incarnation);

    page.open(cluster(ledger));

    browser.awaitText("#summary", "1 election without a leader");
    assertThat(browser.texts("[data-column='Lease left']")).containsExactly("ended");
    assertThat(browser.evaluate("document.querySelector('.lease > i').offsetWidth")).isEqualTo("0");
    assertThat(browser.texts("#timeline .gap")).hasSize(1);
  }

  private static void openLive(ObjectNode cluster) throws Exception {
    page.open(cluster);
    browser.awaitText("#age", "Live");
    browser.await(HAS_GREEN);
  }

  private static void setHidden(boolean hidden) throws Exception {
    browser.evaluate(
"""
(Object.defineProperty(document, 'hidden', { value: %s, configurable: true }),
  document.dispatchEvent(new Event('visibilitychange')))\
"""
            .formatted(hidden));
  }

  private static void assertNothingLooksCurrent() throws Exception {
    assertThat(browser.evaluate(HAS_GREEN)).as("something is green").isEqualTo("false");
    assertThat(browser.texts("#age").getFirst()).startsWith("Data is");
  }
}
