package io.primacy.lab.cluster;

import io.primacy.election.Timing;
import io.primacy.election.node.console.Json;
import io.primacy.election.tck.internal.wire.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A store that runs inside the two nodes and a witness, which are its three voters. */
public final class EmbeddedStore implements ClusterStore {

  /** The name of the voter that is not a node. */
  public static final String WITNESS = "witness";

  private static final List<String> VOTERS = List.of("n1", "n2", WITNESS);

  /** The providers of embedded stores, and how their voters are configured. */
  public enum Provider {
    /** A voter uses one port for the other voters and one for clients. */
    RAFT("raft", 2, "log-dir") {
      /*
       * Voters notice the closed connection immediately, and the vote takes half the failure
       * timeout.
       */
      @Override
      Duration electionTime(Timing timing) {
        return timing.lease().dividedBy(8);
      }
    },
    ATOMIX("atomix", 1, "data-dir") {
      /* Voters do not notice the closed connection and wait for twice the failure timeout. */
      @Override
      Duration electionTime(Timing timing) {
        return timing.lease().dividedBy(3);
      }
    };

    final String id;
    final int portsPerVoter;
    private final String directorySetting;

    Provider(String id, int portsPerVoter, String directorySetting) {
      this.id = id;
      this.portsPerVoter = portsPerVoter;
      this.directorySetting = directorySetting;
    }

    /** How long the voters need to replace their leader after its process has died. */
    abstract Duration electionTime(Timing timing);

    /**
     * The settings of one voter.
     *
     * @param addresses host and first port of each voter by its name
     * @param directory for the persistent data of this voter
     */
    Map<String, String> settings(Map<String, String> addresses, Path directory) {
      String members =
          addresses.entrySet().stream()
              .map(member -> member.getKey() + "=" + member.getValue())
              .collect(Collectors.joining(","));
      return Map.of("members", members, directorySetting, directory.toString());
    }
  }

  private final Provider provider;
  private final Map<String, String> addresses = new LinkedHashMap<>();
  private List<ClusterProcess> started = List.of();
  private Path directory = Path.of("");
  private volatile boolean witnessVotes;

  public EmbeddedStore(Provider provider) {
    this.provider = provider;
  }

  @Override
  public String provider() {
    return provider.id;
  }

  @Override
  public String title() {
    return "a witness of " + provider.id;
  }

  @Override
  public int size() {
    return 1;
  }

  @Override
  public List<ClusterProcess> processes() {
    return started;
  }

  @Override
  public boolean isReady(ClusterProcess process) {
    return process.isRunning() && witnessVotes;
  }

  @Override
  public List<Integer> ports(String process) {
    String address = addresses.get(process);
    if (address == null) {
      return List.of();
    }
    int first = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    return IntStream.range(first, first + provider.portsPerVoter).boxed().toList();
  }

  @Override
  public Map<String, String> settings(String node) {
    Map<String, String> settings =
        new HashMap<>(provider.settings(addresses, directory.resolve("log-" + node)));
    if (!addresses.values().stream().allMatch(address -> address.startsWith("127."))) {
      settings.put("insecure", "true"); // The network of the containers is private.
    }
    return settings;
  }

  @Override
  public Duration electionTime(Timing timing) {
    return provider.electionTime(timing);
  }

  /*
   * The witness cannot serve until both nodes are running, because a new cluster needs all its
   * voters.
   */
  @Override
  public void start(Cluster cluster, Timing timing, Duration limit) throws InterruptedException {
    directory = cluster.directory();
    List<Integer> ports = FreePorts.inRows(VOTERS.size(), provider.portsPerVoter);
    for (int i = 0; i < VOTERS.size(); i++) {
      addresses.put(VOTERS.get(i), cluster.address(VOTERS.get(i)) + ":" + ports.get(i));
    }
    Path config = cluster.configFile(WITNESS);
    try {
      Files.writeString(
          config, ClusterStore.config(WITNESS, provider.id, settings(WITNESS), timing));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    CountDownLatch printed = new CountDownLatch(1);
    List<String> command = nodeCommand("witness", "--json", "--config", config.toString());
    ClusterProcess witness =
        new ClusterProcess(
            cluster,
            WITNESS,
            "listens on " + addresses.get(WITNESS),
            (run, additional) -> {
              witnessVotes = false;
              return cluster.start(
                  WITNESS,
                  run,
                  System.getProperty("java.class.path"),
                  command,
                  line -> {
                    printed.countDown();
                    Json.parse(line).ifPresent(event -> follow(event.path("event").asString()));
                  });
            });
    witness.start();
    started = List.of(witness);
    if (!printed.await(limit.toMillis(), TimeUnit.MILLISECONDS) || !witness.isRunning()) {
      throw new ClusterException(
          "The witness is not ready after "
              + Timeline.text(limit)
              + ". See "
              + directory.resolve(WITNESS + ".log")
              + ".");
    }
  }

  private void follow(String event) {
    switch (event) {
      case "votes" -> witnessVotes = true;
      case "waiting" -> witnessVotes = false;
      default -> {}
    }
  }

  /** The arguments of a process that runs a command of the node and ends with its parent. */
  public static List<String> nodeCommand(String... arguments) {
    List<String> all =
        new ArrayList<>(List.of(ParentWatch.class.getName(), "io.primacy.election.node.Main"));
    all.addAll(List.of(arguments));
    return all;
  }
}
