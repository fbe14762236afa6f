package io.primacy.voters.sites;

import static io.primacy.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.primacy.testing.JavaCommand;
import io.primacy.testing.NamespaceNetwork;
import io.primacy.testing.Processes;
import io.primacy.voters.sites.SiteReport.Work;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two data centres and a tie-breaker lose one of their three network links, and get it back. Both
 * times, one master must soon work without interruption, and never two. The test of each store
 * inherits this, and prints the interruptions.
 *
 * <p>A store does not know which site has which role. So each {@link Pair} of sites holds its own
 * election, and three partitions cover every link with the store's leader in every site.
 */
public abstract class ThreeSites {

  /** Three leases, because a master that is cut off still works for one. */
  private static final Duration STEADY = Duration.ofSeconds(30);

  private static final Duration MAX_SETTLING = Duration.ofSeconds(60);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  @SuppressWarnings("NullAway.Init") // JUnit sets it before each test.
  protected Path directory;

  private final Class<? extends SiteStore> store;
  private final int nodes;
  private final List<String> options;

  /**
   * Describes the sites.
   *
   * @param nodes in each site
   * @param options for Java
   */
  protected ThreeSites(Class<? extends SiteStore> store, int nodes, List<String> options) {
    this.store = store;
    this.nodes = nodes;
    this.options = options;
  }

  @Test
  public void oneMasterWorksAfterTheStoresLeaderLosesItsOlderFollower() throws IOException {
    play(0, 1);
  }

  @Test
  public void oneMasterWorksAfterTheStoresLeaderLosesItsYoungerFollower() throws IOException {
    play(0, 2);
  }

  @Test
  public void oneMasterWorksAfterTheFollowersLoseEachOther() throws IOException {
    play(1, 2);
  }

  private void play(int oneEnd, int otherEnd) throws IOException {
    List<Process> processes = new ArrayList<>();
    try (NamespaceNetwork network = new NamespaceNetwork(Pair.SITES)) {
      for (String site : Pair.SITES) {
        processes.add(start(site, network));
        expect(site + " runs")
            .until(() -> Files.exists(directory.resolve(site).resolve(SiteReport.FILE)));
      }
      request(SiteProcess.MASTERS);
      expect("all masters work").until(() -> histories().size() == nodes * Pair.all().size());
      request(SiteProcess.STANDBYS);
      List<String> sites = leaderThenFollowers();
      String one = sites.get(oneEnd);
      String other = sites.get(otherEnd);

      network.cut(one, other);
      observe("cut", sites.get(0), one, other);
      network.heal(one, other);
      observe("healed", sites.get(0), one, other);

      expect("all nodes are back")
          .until(() -> Pair.SITES.stream().allMatch(site -> report(site).connected()));
    } finally {
      processes.forEach(Processes::kill);
    }
  }

  private Process start(String site, NamespaceNetwork network) throws IOException {
    Path own = Files.createDirectory(directory.resolve(site));
    return Processes.start(
        JavaCommand.of(SiteProcess.class)
            .wrappedIn(network.enter(site).toArray(String[]::new))
            .options("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData")
            .options(options)
            .arguments(store.getName(), site, own.toString(), Integer.toString(nodes))
            .arguments(Pair.SITES.stream().map(network::address).toList())
            .toList(),
        own.resolve("log"));
  }

  private void request(String name) throws IOException {
    List<Path> requests = new ArrayList<>();
    for (String site : Pair.SITES) {
      requests.add(Files.createFile(directory.resolve(site).resolve(name)));
    }
    expect(name).until(() -> requests.stream().noneMatch(Files::exists));
  }

  private List<String> leaderThenFollowers() {
    List<String> leader =
        expect("the store has one leader")
            .until(
                () -> Pair.SITES.stream().filter(site -> report(site).leadsStore()).toList(),
                found -> found.size() == 1);
    return Stream.concat(leader.stream(), Pair.SITES.stream()).distinct().toList();
  }

  private void observe(String event, String leader, String one, String other) {
    long since = System.nanoTime();
    Map<String, List<Work>> histories =
        expect("steady masters after " + one + "-" + other + " is " + event)
            .atMost(MAX_SETTLING.plus(STEADY))
            .until(
                this::histories,
                all -> all.values().stream().allMatch(history -> isSteady(history, since)));
    Duration settling = Duration.ofNanos(System.nanoTime() - since).minus(STEADY);
    System.out.println("Steady " + settling.toSeconds() + " s after the line was " + event);
    for (Pair pair : Pair.all()) {
      LongSummaryStatistics idle =
          IntStream.range(0, nodes)
              .mapToLong(
                  node -> idleNanos(histories.getOrDefault(pair.election(node), List.of()), since))
              .filter(nanos -> nanos > 0)
              .summaryStatistics();
      System.out.printf(
          Locale.ROOT,
          "Store's leader at the %s, line %s %s: %d of %d masters interrupted, for up to %.1f s%n",
          pair.roleOf(leader),
          Stream.of(one, other).map(pair::roleOf).sorted().toList(),
          event,
          idle.getCount(),
          nodes,
          Math.max(0, idle.getMax()) / 1e9);
    }
  }

  /* The leaderships of each election in the order of their tokens. Fails if any overlap. */
  private Map<String, List<Work>> histories() {
    Map<String, List<Work>> histories =
        Pair.SITES.stream()
            .flatMap(site -> report(site).work().stream())
            .sorted(Comparator.comparingLong(Work::token))
            .collect(Collectors.groupingBy(Work::election));
    for (List<Work> history : histories.values()) {
      for (int i = 1; i < history.size(); i++) {
        assertTrue(
            history.get(i - 1).to() < history.get(i).from(), () -> "Two masters: " + history);
      }
    }
    return histories;
  }

  private static boolean isSteady(List<Work> history, long since) {
    Work last = history.getLast();
    return last.to() - Math.max(last.from(), since) >= STEADY.toNanos();
  }

  private static long idleNanos(List<Work> history, long since) {
    return IntStream.range(1, history.size())
        .filter(i -> history.get(i).from() > since)
        .mapToLong(i -> history.get(i).from() - history.get(i - 1).to())
        .sum();
  }

  private SiteReport report(String site) {
    return SiteReport.read(directory.resolve(site));
  }

  private ConditionFactory expect(String what) {
    return await(what + "; see " + directory).pollInterval(Duration.ofMillis(250));
  }
}
