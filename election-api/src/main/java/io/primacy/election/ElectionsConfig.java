package io.primacy.election;

import static java.util.Objects.requireNonNull;

import io.primacy.election.ConfigurationException.Problem;
import io.primacy.election.internal.admin.GeneralSettings;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.Settings;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of {@link Elections}: node, namespace, store and timing. Immutable. An instance
 * is complete and valid, and its provider exists.
 *
 * <pre>{@code
 * ElectionsConfig config =
 *     ElectionsConfig.parse(
 *         Map.of(
 *             "primacy.election.namespace", "payments",
 *             "primacy.election.node", "n1", // Different on each machine.
 *             "primacy.election.provider", "zookeeper", // Found by ServiceLoader.
 *             "primacy.election.zookeeper.connect", "zk1:2181,zk2:2181,zk3:2181",
 *             "primacy.election.timing.lease", "10s"));
 * }</pre>
 *
 * <p>The keys begin with {@code primacy.election.}: {@code provider}, {@code node} or {@code
 * application}, {@code namespace}, {@code shared}, {@code timing.*}, {@code move-from.*}, and
 * {@code <provider>.*} as the provider declares. Here, unlike in a file, {@code primacy.} is
 * optional. Their letter case does not matter.
 */
public final class ElectionsConfig {

  private final String node;
  private final boolean takesFreeName;
  private final Optional<String> identity;
  private final String namespace;
  private final Timing timing;
  private final Optional<Duration> shortestLease;
  private final ElectionProvider provider;
  private final Settings settings;
  private final Optional<OldStore> oldStore;
  private final boolean clientOnly;
  private final boolean closesAtShutdown;
  private final Host host;

  /** What the code that has loaded the configuration knows beyond the keys of this class. */
  record Host(Map<String, Candidacy> candidacies, List<String> serviceSections, boolean inTest) {
    static final Host NONE = new Host(Map.of(), List.of(), /* inTest= */ false);
  }

  /** The store of {@code primacy.election.move-from}. */
  record OldStore(ElectionProvider provider, Settings settings, String namespace) {}

  ElectionsConfig(
      String node,
      boolean takesFreeName,
      Optional<String> identity,
      String namespace,
      Timing timing,
      Optional<Duration> shortestLease,
      ElectionProvider provider,
      Settings settings,
      Optional<OldStore> oldStore,
      boolean clientOnly,
      boolean closesAtShutdown,
      Host host) {
    this.node = node;
    this.takesFreeName = takesFreeName;
    this.identity = identity;
    this.namespace = namespace;
    this.timing = timing;
    this.shortestLease = shortestLease;
    this.provider = provider;
    this.settings = settings;
    this.oldStore = oldStore;
    this.clientOnly = clientOnly;
    this.closesAtShutdown = closesAtShutdown;
    this.host = host;
  }

  /**
   * Reads a configuration from keys and values.
   *
   * @throws ConfigurationException with all problems: unknown keys, missing or invalid values,
   *     durations that contradict each other, an unknown provider
   */
  public static ElectionsConfig parse(Map<String, String> keysAndValues) {
    return new ConfigReader(keysAndValues, Providers::onClassPath, null, null, null, null, null)
        .refusingComments()
        .read(Host.NONE);
  }

  /**
   * Reads a configuration with providers that are not on the class path.
   *
   * @throws ConfigurationException as {@link #parse(Map)} does
   */
  public static ElectionsConfig parse(Map<String, String> keysAndValues, Providers providers) {
    requireNonNull(providers, "providers");
    return new ConfigReader(keysAndValues, () -> providers, null, null, null, null, null)
        .read(Host.NONE);
  }

  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns the name of this node, which is stable across restarts and different from all others.
   * Returns the name of the application if this node {@linkplain #takesFreeName takes a free name}.
   */
  public String node() {
    return node;
  }

  /**
   * Returns whether only the name of the application is configured. Then {@link Elections#node} is
   * the lowest free one of {@code payments-1}, {@code payments-2} and so on.
   */
  public boolean takesFreeName() {
    return takesFreeName;
  }

  /**
   * Returns the name that identifies the application to the nodes of other applications. Empty if
   * it has no name, or shares its elections with other applications on purpose ({@code
   * primacy.election.shared}).
   */
  public Optional<String> identity() {
    return identity;
  }

  /** Returns the namespace, which separates several installations in one store. */
  public String namespace() {
    return namespace;
  }

  /**
   * Returns the timing. If the lease is {@linkplain #shortestLease adaptive}, it contains the
   * longest lease.
   */
  public Timing timing() {
    return timing;
  }

  /**
   * Returns the shortest lease of a leader if the lease adapts to the interruptions of its
   * renewals; empty if it is fixed. Nodes that do not lead have the longest lease.
   */
  public Optional<Duration> shortestLease() {
    return shortestLease;
  }

  /** Returns the provider that opens the store. */
  public ElectionProvider provider() {
    return provider;
  }

  /** Returns the settings of the store. */
  public Settings settings() {
    return settings;
  }

  /**
   * Returns the configuration of the store from which the elections move to the configured one, see
   * {@link Operations#move}.
   *
   * @return this configuration with the provider, the settings and the namespace of the old store;
   *     empty without {@code primacy.election.move-from}
   */
  public Optional<ElectionsConfig> moveFrom() {
    return oldStore.map(old ->
        new ElectionsConfig(
            node,
            takesFreeName,
            identity,
            old.namespace,
            timing,
            shortestLease,
            old.provider,
            old.settings,
            Optional.empty(),
            clientOnly,
            closesAtShutdown,
            Host.NONE));
  }

  /**
   * Returns a copy of this configuration for a process other than the node itself, for example an
   * operator command. Such a process never becomes a voter of the store and never changes access
   * rights.
   */
  public ElectionsConfig asClientOnly() {
    return with(timing, /* isClientOnly= */ true, /* closesItself= */ false);
  }

  /**
   * Returns a copy of this configuration for an application or framework that closes the elections
   * itself when the JVM shuts down. By default, {@link Elections} registers its own shutdown hook.
   */
  public ElectionsConfig closedByApplication() {
    return with(timing, clientOnly, /* closesItself= */ false);
  }

  /**
   * Returns a copy of this configuration with another {@linkplain Timing#drainLimit() drain limit}.
   */
  public ElectionsConfig withDrainLimit(Duration drainLimit) {
    Timing changed =
        new Timing(
            timing.lease(),
            timing.renewEvery(),
            timing.callTimeout(),
            timing.clockDrift(),
            timing.margin(),
            timing.stagger(),
            drainLimit);
    return with(changed, clientOnly, closesAtShutdown);
  }

  private ElectionsConfig with(Timing otherTiming, boolean isClientOnly, boolean closesItself) {
    return new ElectionsConfig(
        node,
        takesFreeName,
        identity,
        namespace,
        otherTiming,
        shortestLease,
        provider,
        settings,
        oldStore,
        isClientOnly,
        closesItself,
        host);
  }

  /** Returns whether the elections close themselves when the JVM shuts down. */
  public boolean closesAtShutdown() {
    return closesAtShutdown;
  }

  /** Returns what was passed to {@link Builder#requireCandidacies}. */
  public Map<String, Candidacy> requiredCandidacies() {
    return host.candidacies;
  }

  /** Returns what was passed to {@link Builder#requireServiceSections}. */
  public List<String> requiredServiceSections() {
    return host.serviceSections;
  }

  /** Returns the context in which the provider opens a backend for this configuration. */
  public BackendContext backendContext(Environment environment) {
    return new BackendContext(
        namespace,
        node,
        settings,
        timing.maxCallDuration(),
        timing.lease(),
        environment,
        clientOnly,
        host.inTest);
  }

  /** Returns the configuration as readable text, without secrets. */
  @Override
  public String toString() {
    return (takesFreeName ? "application " : "node ")
        + node
        + ", namespace "
        + namespace
        + ", provider "
        + provider.name()
        + ", "
        + timing
        + shortestLease.map(shortest -> ", shortest-lease " + Timing.text(shortest)).orElse("")
        + "\n"
        + settings
        + oldStore
            .map(old ->
                "\nmove-from namespace %s, provider %s\n%s"
                    .formatted(old.namespace, old.provider.name(), old.settings))
            .orElse("");
  }

  /** Collects the keys and values for {@link ElectionsConfig#parse(Map)}. */
  public static final class Builder {

    private final Map<String, String> raw = new LinkedHashMap<>();
    private @Nullable ElectionProvider provider;
    private @Nullable Timing timing;
    private @Nullable Duration shortestLease;
    private @Nullable String identity;
    private @Nullable ElectionProvider oldProvider;
    private Host host = Host.NONE;

    private Builder() {}

    /**
     * Sets the name of this node, which must be the same after a restart, and different from all
     * others. Required unless the {@linkplain #application name of the application} is set.
     */
    public Builder node(String node) {
      return set("election.node", node);
    }

    /**
     * Sets the name of the application, for nodes without a name of their own, for example
     * replaceable containers. With its first candidacy, a node takes the lowest name of {@code
     * payments-1}, {@code payments-2} and so on that no running process uses. Has no effect if the
     * name of the node is set.
     */
    public Builder application(String application) {
      return set("election.application", application);
    }

    /**
     * Sets the application's optional display name, which can contain any characters. It defaults
     * to the name given to {@link #application}. A node logs an error if an application with
     * another name, or with another {@linkplain Application#schemas schema}, takes part in one of
     * its elections.
     */
    public Builder identity(String name) {
      identity = requireNonNull(name, "name");
      return this;
    }

    /** Sets the namespace, which is {@code default} if not set. */
    public Builder namespace(String namespace) {
      return set("election.namespace", namespace);
    }

    /** Selects a provider by name. */
    public Builder provider(String name) {
      provider = null;
      return set("election.provider", name);
    }

    /** Selects a provider instance, which need not be on the class path. */
    public Builder provider(ElectionProvider given) {
      provider(given.name());
      provider = given;
      return this;
    }

    /**
     * Sets the store from which the elections will {@linkplain Operations#move move}, as a provider
     * that need not be on the class path. Its settings have the keys {@code
     * primacy.election.move-from.<provider>.*}. For any other provider, set {@code
     * primacy.election.move-from.provider} instead.
     */
    public Builder moveFrom(ElectionProvider given) {
      oldProvider = given;
      return set("election.move-from.provider", given.name());
    }

    /**
     * Sets the lease. The other durations are derived from it.
     *
     * @throws ConfigurationException if it is out of bounds
     */
    public Builder lease(Duration lease) {
      return timing(Timing.ofLease(lease));
    }

    /**
     * Sets a lease that adapts to the system: a leader has the shortest lease that survives the
     * interruptions of its renewals in the last two weeks, with a safety margin, and all other
     * nodes have the longest one. The other durations are derived from the longest lease.
     *
     * <p>Use it only if all work of the leader is fenced: a process that pauses for longer than a
     * short lease can still run its last action while the next leader works.
     *
     * @param shortest the lower bound of the lease, for example 1 s
     * @param longest the upper bound of the lease, for example 10 s
     * @throws ConfigurationException if a duration is out of bounds, or {@code shortest} exceeds
     *     {@code longest}
     */
    public Builder adaptiveLease(Duration shortest, Duration longest) {
      requireNonNull(shortest, "shortest");
      List<Problem> problems =
          Timing.isValidLease(requireNonNull(longest, "longest"))
              ? Timing.shortestLeaseProblems(shortest, longest)
              : List.of(TimingReader.restateForLongestLease(Timing.invalidLease(longest)));
      if (!problems.isEmpty()) {
        throw ConfigurationException.of(problems);
      }
      lease(longest);
      shortestLease = shortest;
      return this;
    }

    /** Sets all durations at once. They must not also be set with keys. */
    public Builder timing(Timing given) {
      timing = requireNonNull(given, "timing");
      shortestLease = null;
      return this;
    }

    /**
     * For code that loads a configuration: makes the first campaign in each of these elections fail
     * if it drops a setting of the configured candidacy.
     */
    public Builder requireCandidacies(Map<String, Candidacy> byElection) {
      host = new Host(Map.copyOf(byElection), host.serviceSections, host.inTest);
      return this;
    }

    /**
     * For code that loads a configuration: makes every campaign fail until an {@code
     * ElectionService} has applied these sections, such as {@code health}.
     */
    public Builder requireServiceSections(List<String> sections) {
      host = new Host(host.candidacies, List.copyOf(sections), host.inTest);
      return this;
    }

    /** For a test framework: tells the store that it need not survive a crash. */
    public Builder inTest() {
      host = new Host(host.candidacies, host.serviceSections, /* inTest= */ true);
      return this;
    }

    /** Sets any key, for example {@code set("primacy.election.zookeeper.connect", "db1:2181")}. */
    public Builder set(String key, String value) {
      raw.put(GeneralSettings.fullKey(requireNonNull(key, "key")), requireNonNull(value, "value"));
      return this;
    }

    /**
     * Validates and builds the configuration.
     *
     * @throws ConfigurationException as {@link ElectionsConfig#parse(Map)} does
     */
    public ElectionsConfig build() {
      return new ConfigReader(
              raw, Providers::onClassPath, provider, timing, shortestLease, identity, oldProvider)
          .refusingComments()
          .read(host);
    }
  }
}
