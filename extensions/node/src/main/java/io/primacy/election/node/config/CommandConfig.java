package io.primacy.election.node.config;

import io.primacy.election.ConfigurationException;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.Providers;
import io.primacy.election.internal.stores.JvmProxy;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.embedded.VoterSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The configuration of an operator command, from a file or a URL. Unlike a node, a command needs
 * neither a name nor a list of elections. Immutable.
 */
public final class CommandConfig {

  /** The prefix of the node names that {@link #asNodeOf} generates. */
  public static final String EXEC_PREFIX = "exec-";

  static final String NODE = "election.node";
  static final String APPLICATION = "election.application";

  /**
   * The placeholder for a configuration that names no node. A command never opens a session, so it
   * cannot clash with a real node.
   */
  static final String NO_NODE = "primacy-command";

  private static final String NAMESPACE = "election.namespace";
  private static final String MOVE_FROM = "election.move-from.";
  private static final Pattern HOSTS = Pattern.compile("jdbc:[\\w:-]+//([\\w.:,\\[\\]-]+)/");
  private static final int MAX_PREFIX_LENGTH = 100; // Leaves room for the number of a node.
  private static final String LEASE = "election.timing.lease";

  private final Map<String, String> keys;
  private final Providers providers;
  private final ElectionsConfig store;
  private final Optional<NodeConfig> file;

  /**
   * Creates a configuration from settings that have been validated.
   *
   * @param keys the settings as the user gave them, without the placeholder {@link #NO_NODE}
   * @param file the parsed file; empty if the settings come from a URL
   */
  CommandConfig(
      Map<String, String> keys,
      Providers providers,
      ElectionsConfig store,
      Optional<NodeConfig> file) {
    this.keys = Map.copyOf(keys);
    this.providers = providers;
    this.store = store.asClientOnly();
    this.file = file;
  }

  /**
   * Reads the file of a node, a witness or an application.
   *
   * @throws ConfigurationException listing all problems
   */
  public static CommandConfig read(Path file) {
    return new NodeConfigReader(file).readForCommands();
  }

  /**
   * Creates a configuration from settings that do not come from a file.
   *
   * @throws ConfigurationException listing all problems
   */
  public static CommandConfig of(Map<String, String> keys, Providers providers) {
    return new CommandConfig(keys, providers, parse(keys, providers), Optional.empty());
  }

  static ElectionsConfig parse(Map<String, String> keys, Providers providers) {
    Map<String, String> named = new TreeMap<>(keys);
    if (!keys.containsKey(APPLICATION)) {
      named.putIfAbsent(NODE, NO_NODE);
    }
    return ElectionsConfig.parse(named, providers);
  }

  public CommandConfig inNamespace(String namespace) {
    return with(NAMESPACE, namespace);
  }

  /**
   * Returns the configuration of a {@code primacy exec} node in this store. The node takes a free
   * numbered name, because naming it after its host would leave a session record behind for every
   * container that ever ran.
   */
  public NodeConfig asNodeOf(String election) {
    Map<String, String> named = new TreeMap<>(keys);
    named.put(
        APPLICATION,
        EXEC_PREFIX + election.substring(0, Math.min(election.length(), MAX_PREFIX_LENGTH)));
    // Nodes with different prefixes may share the namespace, because the prefix names an election
    // rather than an application.
    named.put("election.shared", "true");
    return NodeConfigReader.withDefaults(ElectionsConfig.parse(named, providers), election);
  }

  public CommandConfig withLease(Duration lease) {
    return with(LEASE, lease.toMillis() + "ms");
  }

  /** Returns a copy that describes a move from the store of {@code old} to this store. */
  public CommandConfig movingFrom(CommandConfig old) {
    Map<String, String> changed = new TreeMap<>(keys);
    old.keys.forEach(
        (key, value) -> changed.put(key.replaceFirst("^election\\.", MOVE_FROM), value));
    return new CommandConfig(changed, providers, parse(changed, providers), file);
  }

  private CommandConfig with(String key, String value) {
    Map<String, String> changed = new TreeMap<>(keys);
    changed.put(key, value);
    return new CommandConfig(changed, providers, parse(changed, providers), file);
  }

  /** Returns the store, namespace and timing, for a client-only process. */
  public ElectionsConfig store() {
    return store;
  }

  /** Returns the node that the file describes, if it names one. */
  public Optional<String> node() {
    return keys.containsKey(NODE) ? Optional.of(store.node()) : Optional.empty();
  }

  /**
   * Returns whether this configuration describes only a store, and neither a node nor an
   * application.
   */
  public boolean isAnonymous() {
    return !keys.containsKey(NODE) && !keys.containsKey(APPLICATION);
  }

  /** Returns whether the timing is just the default, which may differ from the nodes' timing. */
  public boolean assumesDefaultTiming() {
    return isAnonymous()
        && keys.keySet().stream().noneMatch(key -> key.startsWith("election.timing."));
  }

  /**
   * Returns the elections that the file lists, in order. If there are none, the caller has to find
   * the elections in the store.
   */
  public List<String> elections() {
    return file.stream()
        .flatMap(node -> node.candidacies().stream())
        .map(CandidacyConfig::election)
        .toList();
  }

  /**
   * Returns whether the namespace is known. A file that names a node or elections implies the
   * default namespace, as it does for a node.
   */
  public boolean hasNamespace() {
    return keys.containsKey(NAMESPACE)
        || keys.containsKey(MOVE_FROM + "namespace")
        || !isAnonymous()
        || !elections().isEmpty();
  }

  /** Returns whether the file describes a voter without elections. */
  public boolean mayBeWitness() {
    return elections().isEmpty() && node().isPresent() && isVoter(store);
  }

  static boolean isVoter(ElectionsConfig store) {
    if (!store.provider().settings().contains(VoterSettings.ID)) {
      return false;
    }
    Settings settings = store.settings();
    String id = settings.find(VoterSettings.ID).orElse(store.node());
    return settings.find(VoterSettings.MEMBERS).stream()
        .flatMap(List::stream)
        .anyMatch(voter -> voter.id().equals(id));
  }

  public boolean hasFile() {
    return file.isPresent();
  }

  /**
   * Returns the file in which the node records renewal times and process pauses for {@code primacy
   * doctor}.
   */
  public Optional<Path> statistics() {
    return file.flatMap(NodeConfig::statistics);
  }

  /** Returns a message that says why the store cannot be used, and what to check. */
  public String unusableStoreMessage(String reason) {
    String provider = store.provider().name();
    if (store.moveFrom().isPresent()) {
      return "A store of the move from %s to %s cannot be used: %s"
          .formatted(
              store.moveFrom().get().provider().name(),
              provider,
              reason.endsWith(".") ? reason : reason + ".");
    }
    return "The store ("
        + provider
        + ") cannot be used: "
        + reason
        + (reason.endsWith(".") ? "" : ".")
        + serversMissingFrom(reason)
        + (file.isPresent()
            ? " Also check the settings primacy.election." + provider + ".*."
            : " Also check the URL, --user and PRIMACY_PASSWORD.");
  }

  /*
   * Returns a sentence that lists the database servers, unless the reason already names them all. A
   * command can time out before the driver has reported where it is connecting.
   */
  private String serversMissingFrom(String reason) {
    Matcher hosts =
        HOSTS.matcher(keys.getOrDefault("election." + store.provider().name() + ".url", ""));
    List<String> servers = hosts.lookingAt() ? List.of(hosts.group(1).split(",")) : List.of();
    return servers.stream().allMatch(reason::contains)
        ? ""
        : servers.stream()
            .map(server -> server + JvmProxy.describe("socket://" + server))
            .collect(Collectors.joining(" and ", " Tried ", "."));
  }
}
