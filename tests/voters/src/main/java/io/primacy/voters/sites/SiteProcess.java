package io.primacy.voters.sites;

import io.primacy.election.Candidacy;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.SessionView;
import io.primacy.election.spi.ElectionBackend;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.testing.Processes;
import io.primacy.voters.sites.SiteReport.Work;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** One site: a server of the store, and nodes with the default timing. */
final class SiteProcess {

  /** The test creates this file to let the masters campaign. The site deletes it when they do. */
  static final String MASTERS = "start-masters";

  /** The same for the standbys. */
  static final String STANDBYS = "start-standbys";

  private static final int SAMPLE_MILLIS = 100;

  private final SiteStore store;
  private final String site;
  private final Path directory;
  private final CompletableFuture<ElectionBackend> firstBackend = new CompletableFuture<>();
  private final List<Elections> nodes = new ArrayList<>();
  private final List<LeaderElection> elections = new ArrayList<>();
  private final Map<String, Work> work = new HashMap<>();

  private SiteProcess(SiteStore store, String site, Path directory) {
    this.store = store;
    this.site = site;
    this.directory = directory;
  }

  /**
   * Arguments: the class of the store, the site, its directory, its number of nodes, all addresses.
   */
  public static void main(String[] args) throws Exception {
    Processes.haltWithParent(0);
    SiteStore store =
        Class.forName(args[0]).asSubclass(SiteStore.class).getConstructor().newInstance();
    Map<String, String> addresses = new LinkedHashMap<>();
    for (String site : Pair.SITES) {
      addresses.put(site, args[4 + addresses.size()]);
    }
    new SiteProcess(store, args[1], Path.of(args[2])).run(Integer.parseInt(args[3]), addresses);
  }

  private void run(int count, Map<String, String> addresses) throws Exception {
    Map<String, String> settings = store.start(site, addresses, directory.resolve("data"));
    ElectionProvider provider = observed(store.provider());
    for (int i = 0; i < count; i++) {
      ElectionsConfig.Builder config =
          ElectionsConfig.builder()
              .provider(provider)
              .namespace("sites")
              .node(i == 0 ? site : site + i);
      settings.forEach(
          (key, value) -> config.set("primacy.election." + provider.name() + "." + key, value));
      nodes.add(Elections.open(config.build()));
    }
    while (!Thread.interrupted()) {
      campaignIfAsked(MASTERS, Pair::master);
      campaignIfAsked(STANDBYS, Pair::standby);
      elections.forEach(election -> election.leadership().ifPresent(this::sample));
      boolean connected =
          nodes.stream().allMatch(node -> node.session().state() == SessionView.State.OPEN);
      new SiteReport(store.leads(firstBackend.join()), connected, List.copyOf(work.values()))
          .write(directory);
      Thread.sleep(SAMPLE_MILLIS);
    }
  }

  private void campaignIfAsked(String request, Function<Pair, String> role)
      throws IOException, InterruptedException {
    if (!Files.exists(directory.resolve(request))) {
      return;
    }
    for (int i = 0; i < nodes.size(); i++) {
      for (Pair pair : Pair.all()) {
        if (role.apply(pair).equals(site)) {
          LeaderElection election = nodes.get(i).election(pair.election(i));
          election.campaign(Candidacy.plain()).toCompletableFuture().join();
          elections.add(election);
        }
      }
      // Spreads the renewals, so that a cut meets leases of every age.
      Thread.sleep(nodes.get(i).config().timing().renewEvery().dividedBy(nodes.size()));
    }
    Files.delete(directory.resolve(request));
  }

  /* A leadership never resumes, so it was also held between any two samples. */
  private void sample(Leadership leadership) {
    long now = System.nanoTime();
    if (leadership.isHeld()) {
      long token = leadership.token().value();
      work.merge(
          leadership.election() + " " + token,
          new Work(leadership.election(), token, now, now),
          (first, last) -> new Work(first.election(), token, first.from(), now));
    }
  }

  /* Only its backend knows whether an embedded voter leads. */
  private ElectionProvider observed(ElectionProvider provider) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Object result = method.invoke(provider, arguments);
          if (result instanceof ElectionBackend backend) {
            firstBackend.complete(backend);
          }
          return result;
        };
    return (ElectionProvider)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ElectionProvider.class}, handler);
  }
}
