package io.primacy.election.node.operate;

import io.primacy.election.Timing;
import io.primacy.election.node.config.CommandConfig;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The namespaces that a command may refer to: the one that was named, or all that the store
 * contains.
 *
 * @param timeout how long to wait for the store
 * @param contents the store's listing; empty if the configuration file makes a listing unnecessary,
 *     or the store cannot list
 */
record Namespaces(CommandConfig config, Duration timeout, Optional<StoreContents> contents) {

  /** Lists the store, unless the configuration file names the elections or may be a witness's. */
  static Namespaces find(CommandConfig config, Duration timeout) {
    if (!config.elections().isEmpty() || config.mayBeWitness()) {
      return new Namespaces(config, timeout, Optional.empty());
    }
    try (StoreListing listing = new StoreListing(config)) {
      return new Namespaces(config, timeout, list(config, listing, timeout));
    }
  }

  /**
   * Lists the store, retrying until it answers or refuses, or the timeout expires.
   *
   * @throws CommandException with the last failure
   */
  static Optional<StoreContents> list(
      CommandConfig config, StoreListing listing, Duration timeout) {
    Optional<StoreContents> contents = listing.readUnlessSuspect(timeout);
    if (contents.isPresent() || !listing.isSuspect()) {
      return contents;
    }
    // The store needs a recovery. The backend only refuses, so open a NamespaceConnection, which
    // can
    // report the recovery's progress.
    try (NamespaceConnection operator = new NamespaceConnection(config, timeout, contents)) {
      String state =
          operator
              .await("describe its recovery", operator.operations().pendingRecovery())
              .orElse("The store has just been recovered. Repeat the command.");
      // The store has answered, so advice about the URL and the password would mislead.
      throw new CommandException(ExitCode.UNAVAILABLE, state);
    }
  }

  /**
   * Like {@link #openSingle()}, but falls back to the default namespace if the listing is of no
   * use. That is so if the store rejects reads until it is recovered, or if all its elections took
   * part in a move between stores, since it may then reject reads too, or have lost its elections.
   */
  static NamespaceConnection openForRecovery(CommandConfig config, Duration timeout) {
    Optional<StoreContents> contents = Optional.empty();
    if (!config.hasNamespace()) {
      try (StoreListing listing = new StoreListing(config)) {
        contents = listing.readUnlessSuspect(timeout).filter(found -> !found.containsOnlyMove());
      }
    }
    return contents.isEmpty()
        ? new NamespaceConnection(config, timeout, contents)
        : new Namespaces(config, timeout, contents).openSingle();
  }

  /**
   * Returns the namespaces, of which there is at least one.
   *
   * @throws CommandException if none is known
   */
  List<String> names() {
    if (config.hasNamespace()) {
      return List.of(config.store().namespace());
    }
    if (contents.isEmpty()) {
      throw CommandException.refused(
          "The store ("
              + config.store().provider().name()
              + ") cannot list its namespaces. Name one with --namespace.");
    }
    // A namespace with only locks must not make a command about elections ambiguous.
    List<String> withElections = contents.get().namespacesWithElections();
    List<String> found =
        withElections.isEmpty() ? contents.get().namespacesWithLocks() : withElections;
    if (found.isEmpty()) {
      throw new CommandException(ExitCode.NO, noElectionsMessage());
    }
    return found;
  }

  /**
   * Like {@link #names}, but for a read-only command. If the store cannot list its namespaces, a
   * configuration file implies the default namespace, as it does for the nodes.
   */
  List<String> namesToShow() {
    return contents.isEmpty() && config.hasFile() ? List.of(config.store().namespace()) : names();
  }

  boolean tookPartInMove(String namespace) {
    return contents.filter(found -> found.tookPartInMove(namespace)).isPresent();
  }

  private String noElectionsMessage() {
    return "The store ("
        + config.store().provider().name()
        + ") answers, but contains no elections."
        + " Check that the nodes use this address and the same settings, and that one has started.";
  }

  /** Like {@link #openSingle()}, but fails if the namespace has no elections. */
  NamespaceConnection openWithElections() {
    return openUnlessEmpty().requiringElections();
  }

  /** Like {@link #openWithElections}, but for a command about a node, which may use only locks. */
  NamespaceConnection openWithElectionsOrLocks() {
    return openUnlessEmpty().requiringElectionsOrLocks();
  }

  private NamespaceConnection openUnlessEmpty() {
    if (!config.hasNamespace()
        && contents.filter(found -> found.namespacesWithWork().isEmpty()).isPresent()) {
      throw CommandException.refused(noElectionsMessage());
    }
    return openSingle();
  }

  /** Opens the chosen namespace, or else the one that contains locks. Fails if several do. */
  NamespaceConnection openWithLocks() {
    if (config.hasNamespace() || contents.isEmpty()) {
      return openSingle();
    }
    List<String> found = contents.get().namespacesWithLocks();
    if (found.isEmpty()) {
      throw new CommandException(
          ExitCode.NO,
          "The store ("
              + config.store().provider().name()
              + ") answers, but contains no locks. A set appears when a node first requests a"
              + " lock.");
    }
    return openSingle(found);
  }

  NamespaceConnection open(String namespace) {
    return new NamespaceConnection(
        config.hasNamespace() ? config : config.inNamespace(namespace), timeout, contents);
  }

  /**
   * Opens the chosen namespace, or else the store's only one. Timeouts depend on the lease, so a
   * command without configured timing adopts the nodes' lease if that is longer than the default.
   *
   * @throws CommandException with the choices, if there are several
   */
  NamespaceConnection openSingle() {
    // Prefer namespaces in which nodes have run. A mistyped --namespace can create an unused one,
    // which must not make all later commands ambiguous.
    List<String> all = names();
    List<String> used =
        contents.stream()
            .flatMap(found -> found.namespacesWithNodes().stream())
            .filter(all::contains)
            .toList();
    return openSingle(used.isEmpty() ? all : used);
  }

  private NamespaceConnection openSingle(List<String> names) {
    if (names.size() > 1) {
      throw CommandException.refused(
          "The store contains several namespaces: "
              + Texts.abbreviatedList(names)
              + ". Choose one with --namespace.");
    }
    NamespaceConnection operator = open(names.get(0));
    if (!config.assumesDefaultTiming()) {
      return operator;
    }
    Duration lease;
    try {
      lease = operator.catalog().longestLease();
    } catch (RuntimeException e) {
      operator.close();
      throw e;
    }
    if (lease.compareTo(config.store().timing().lease()) <= 0
        || lease.compareTo(Timing.LONGEST_LEASE) > 0) {
      return operator;
    }
    operator.close();
    return new NamespaceConnection(
        config.inNamespace(names.get(0)).withLease(lease), timeout, contents);
  }
}
