package io.primacy.election.node.operate;

import static io.primacy.election.node.console.CommandException.refused;
import static io.primacy.election.node.console.CommandException.requireValid;

import io.primacy.election.ElectionView;
import io.primacy.election.NodeView;
import io.primacy.election.internal.admin.ShardPlan;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.service.internal.SnapshotReader;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Knows the elections, shard groups, sets of locks and nodes of a namespace, and checks the names
 * on a command line against them.
 *
 * <p>No single list of elections is always available, so the first of these three is used:
 *
 * <ul>
 *   <li><em>The file</em>, which is the command's configuration file, if it lists elections.
 *   <li>The <em>listing</em> of all records in the store. Not every store provides one, and a user
 *       may lack the permission to read it.
 *   <li>The elections that the nodes have <em>registered</em>.
 * </ul>
 *
 * <p>Suppose that the store contains the elections {@code ledger} and {@code reports}, and the
 * shard {@code orders.0}. If the file lists no elections, {@link #requireElection} accepts all
 * three, and refuses {@code ledgr} with the hint "Closest: ledger." If the file lists only {@code
 * ledger}, then {@code reports} is refused as "not in this configuration". The shard is still
 * accepted, because an application's file cannot list shards.
 */
final class Catalog {

  private final NamespaceConnection connection;
  private final CommandConfig commandConfig;
  private final String namespace;
  // The store's listing. Empty until it has been read successfully.
  private Optional<StoreContents> contents;
  private @Nullable List<String> cachedElections;

  /**
   * Creates the catalog without calling the store.
   *
   * @param contents the store's listing, if it has already been read
   */
  Catalog(
      NamespaceConnection connection,
      CommandConfig commandConfig,
      Optional<StoreContents> contents) {
    this.connection = connection;
    this.commandConfig = commandConfig;
    this.namespace = commandConfig.store().namespace();
    this.contents = contents;
  }

  /** Like {@link #electionNames}, but never calls the store, and so may return none. */
  List<String> electionsKnownSoFar() {
    return Objects.requireNonNullElse(cachedElections, commandConfig.elections());
  }

  /** Explains that the store knows no election in this namespace. */
  String noElectionsMessage() {
    if (usesOnlyLocks()) {
      return "Namespace '"
          + namespace
          + "' contains no elections: its nodes use only locks. See 'primacy locks'.";
    }
    if (contents.filter(found -> !found.nodes(namespace).isEmpty()).isPresent()) {
      return "Namespace '" + namespace + "' contains no elections, although nodes have run in it.";
    }
    return contents
        .map(found ->
            "Namespace '"
                + namespace
                + "' has never been seen: it contains no elections."
                + Texts.suggestion(namespace, found.namespacesWithWork()))
        .orElse(
            "No election is known in namespace '"
                + namespace
                + "'. Check its name, or list the elections in a configuration file.");
  }

  /**
   * Returns the elections that the file lists, in its order, or else those that the store contains.
   */
  List<String> electionNames() {
    if (cachedElections == null) {
      cachedElections =
          commandConfig.elections().isEmpty() ? storedElections() : commandConfig.elections();
    }
    return cachedElections;
  }

  /**
   * Returns all elections of the namespace that can be found, including those that the file does
   * not list.
   */
  List<String> storedElections() {
    return contents()
        .map(found -> connection.limitedReads().await(withoutShards(found)))
        .orElseGet(this::registeredElections);
  }

  /**
   * Returns the plans of the shard groups that the file does not list, by group. Skips damaged
   * ones.
   */
  Map<String, ShardPlan> unlistedPlans() {
    Map<String, CompletionStage<ShardPlan>> requests = new LinkedHashMap<>();
    Set<String> listed = new HashSet<>(commandConfig.elections());
    contents()
        .map(found -> found.shardGroups(namespace))
        .orElseGet(this::registeredElections)
        .stream()
        .filter(name -> !listed.contains(name))
        .forEach(name ->
            requests.put(
                name, connection.withRetries(() -> connection.administration().plan(name))));
    Map<String, ShardPlan> plans =
        connection.awaitReadable("read the shards of ", requests, damaged -> {});
    plans.values().removeIf(plan -> plan.owners().isEmpty());
    return plans;
  }

  /** Returns the elections that the nodes have registered. */
  private List<String> registeredElections() {
    return connection.await(
        "list the elections", connection.withRetries(connection.operations()::elections));
  }

  /**
   * Returns whether the namespace has locks but no elections. Returns false if the store cannot
   * list its records, because a new election could be overlooked.
   */
  boolean usesOnlyLocks() {
    return electionNames().isEmpty() && !lockSets().orElse(List.of()).isEmpty();
  }

  /** Returns the sets of locks in the namespace; empty if the store does not list its records. */
  Optional<List<String>> lockSets() {
    return contents().map(found -> found.lockSets(namespace));
  }

  /**
   * Lists the store's elections again, unless the file names them. Does not block; a failure of the
   * store fails the result.
   */
  CompletionStage<List<String>> listAgain() {
    if (!commandConfig.elections().isEmpty()) {
      return CompletableFuture.completedFuture(commandConfig.elections());
    }
    return readListing()
        .thenCompose(listed ->
            listed.map(this::withoutShards).orElseGet(connection.operations()::elections));
  }

  private CompletionStage<List<String>> withoutShards(StoreContents found) {
    return new ShardFilter(connection.administration(), connection.limitedReads())
        .elections(found, namespace);
  }

  /**
   * Returns the store's listing, reading it if necessary. A failure yields empty, because a user
   * with access to one namespace may not be allowed to list the others.
   */
  private Optional<StoreContents> contents() {
    if (contents.isEmpty()) {
      contents = readListing().exceptionally(_ -> Optional.empty()).join();
    }
    return contents;
  }

  private CompletableFuture<Optional<StoreContents>> readListing() {
    return StoreListing.listOnceUsing(connection.backends(), commandConfig);
  }

  /**
   * Returns the number of node names in each namespace; empty if the store does not list its
   * records.
   */
  Map<String, Integer> nodeCounts() {
    return contents().map(StoreContents::nodeCounts).orElse(Map.of());
  }

  /**
   * Returns the longest lease of all open sessions; zero if there is none. If there are {@linkplain
   * PiledUpNames very many node names}, only the candidates count, because reading all sessions
   * would delay each command.
   */
  Duration longestLease() {
    Collection<String> nodes = contents.map(found -> found.nodes(namespace)).orElse(List.of());
    if (nodes.size() >= PiledUpNames.NAMESPACE_THRESHOLD) {
      nodes = SnapshotReader.nodesOf(connection.views(electionNames(), damaged -> {}));
    }
    return connection.snapshots().sessionsWithoutWaiting(nodes).values().stream()
        .filter(NodeView::open)
        .map(NodeView::lease)
        .max(Duration::compareTo)
        .orElse(Duration.ZERO);
  }

  /**
   * Returns the name of an election if the file lists it. If the file lists no elections, the
   * election must exist in the store instead. Shards and their groups need not be listed, because
   * an application's file cannot list them.
   *
   * @throws CommandException otherwise, with the nearest name
   */
  String requireElection(String election) {
    if (electionNames().contains(requireValid("election", election))) {
      return election;
    }
    boolean fileListsElections = !commandConfig.elections().isEmpty();
    boolean mayBeShard =
        !fileListsElections
            || electionNames().stream()
                .anyMatch(group -> ShardPlan.isNamedLikeShard(election, group));
    if (mayBeShard && connection.current(election).exists()) {
      return election; // It may be a shard's election, which is not listed.
    }
    if (fileListsElections && isInUnlistedGroup(election)) {
      return election;
    }
    throw refused(
        "Election '"
            + election
            + (fileListsElections
                ? "' is not in this configuration."
                : "' has never been seen in this namespace.")
            + Texts.suggestion(election, electionNames()));
  }

  private boolean isInUnlistedGroup(String election) {
    try {
      return unlistedPlans().values().stream()
          .anyMatch(plan -> plan.group().equals(election) || plan.contains(election));
    } catch (CommandException _) {
      return false; // A mistyped name is reported as such even while the store is down.
    }
  }

  /**
   * Like {@link #requireElection}, but if no file lists the elections, also accepts one that does
   * not exist yet.
   */
  String requireElectionOrNew(String election) {
    return commandConfig.elections().isEmpty()
        ? requireValid("election", election)
        : requireElection(election);
  }

  /** Returns the node given on the command line, or else the node that the file describes. */
  String nodeOrConfigured(@Nullable String given) {
    return Optional.ofNullable(given)
        .or(commandConfig::node)
        .orElseThrow(() ->
            refused(
                "Name a NODE."
                    + contents
                        .map(found -> found.nodes(namespace))
                        .filter(nodes -> !nodes.isEmpty())
                        .map(nodes -> " There are: " + Texts.abbreviatedList(nodes) + ".")
                        .orElse("")));
  }

  /**
   * Returns the name of a node that has been seen, or that the file describes.
   *
   * @throws CommandException otherwise, with the nearest name
   */
  String requireNode(String name, List<ElectionView> views) {
    return commandConfig.node().equals(Optional.of(name)) ? name : requireSeenNode(name, views);
  }

  /**
   * Like {@link #requireNode}, but accepts any valid name if the file describes neither a node nor
   * an application. The named node may start later.
   */
  String requireNodeOrNew(String name, List<ElectionView> views) {
    return commandConfig.isAnonymous() ? requireValid("node", name) : requireNode(name, views);
  }

  /**
   * Returns the name of a node that has a session, or is a candidate or leader.
   *
   * @throws CommandException otherwise, with the nearest name
   */
  String requireSeenNode(String name, List<ElectionView> views) {
    Optional<String> problem = neverSeenMessage(Optional.of(requireValid("node", name)), views);
    if (problem.isPresent()) {
      throw refused(problem.get());
    }
    return name;
  }

  /**
   * Returns a message if the given node has never been seen. Without a node, returns a message if
   * one of the elections has never been seen.
   */
  Optional<String> neverSeenMessage(Optional<String> node, List<ElectionView> views) {
    UnknownNames unknown = new UnknownNames(namespace, views, this::contents);
    return node.isEmpty()
        ? unknown.describeUnusedElection()
        : node.filter(name -> !unknown.containsNode(name) && !connection.hasSession(name))
            .map(unknown::describeUnknownNode);
  }

  /** Returns whether a node with this configured name has had a session in any namespace. */
  boolean hasEverRun(String name) {
    return connection.hasSession(name)
        || contents().stream()
            .flatMap(found -> found.namespacesWithNodes().stream().map(found::nodes))
            .flatMap(List::stream)
            .anyMatch(node -> MajorityCheck.isInstanceOf(name, node));
  }
}
