package io.primacy.lab.cluster;

import io.primacy.election.internal.text.Nearest;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The stores that a cluster can run on, and the option that selects one. */
public final class ClusterStores {

  private ClusterStores() {}

  /** All stores, each with as few processes as possible. */
  public static List<ClusterStore> minimal() {
    return List.of(
        new ZooKeeperStore(1),
        new PostgresStore(),
        new MysqlStore(),
        new KubernetesStore(),
        new EmbeddedStore(EmbeddedStore.Provider.RAFT),
        new EmbeddedStore(EmbeddedStore.Provider.ATOMIX));
  }

  /**
   * All stores as in production: each except PostgreSQL, MariaDB and Kubernetes survives the loss
   * of one process.
   */
  public static List<ClusterStore> redundant() {
    return List.of(
        new ZooKeeperStore(3),
        new PostgresStore(),
        new MysqlStore(),
        new KubernetesStore(),
        new EmbeddedStore(EmbeddedStore.Provider.RAFT),
        new EmbeddedStore(EmbeddedStore.Provider.ATOMIX));
  }

  /** The values of the option {@code --backend}. */
  public static final class Names extends ArrayList<String> {

    private static final long serialVersionUID = 1L;

    Names() {
      super(minimal().stream().map(ClusterStore::provider).toList());
    }
  }

  /** The option {@code --backend} of commands. */
  public static final class BackendOption {

    @Option(
        names = "--backend",
        paramLabel = "NAME",
        defaultValue = "zookeeper",
        completionCandidates = Names.class,
        description =
            "The coordination service: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    public String name = "";
  }

  /** Finds the store for the value of the option {@code --backend}. */
  public static ClusterStore find(List<ClusterStore> stores, String provider, CommandSpec command) {
    List<String> names = stores.stream().map(ClusterStore::provider).toList();
    int index = names.indexOf(provider);
    if (index < 0) {
      String closest = Nearest.to(provider, names).map(n -> "Closest: " + n + ". ").orElse("");
      throw new ParameterException(
          command.commandLine(),
          "Unknown backend '"
              + provider
              + "'. "
              + closest
              + "Available: "
              + String.join(", ", names)
              + ".");
    }
    ClusterStore found = stores.get(index);
    found
        .missing()
        .ifPresent(missing -> {
          throw new ParameterException(command.commandLine(), missing);
        });
    return found;
  }
}
