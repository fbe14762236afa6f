package io.primacy.election.service;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.Names;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.LowMemory;
import io.primacy.election.internal.text.FailureText;
import io.primacy.election.internal.text.LogWriter;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.internal.CheckConfig;
import io.primacy.election.service.health.internal.DatabaseAffinity;
import io.primacy.election.service.health.internal.HealthMonitor;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Connects the elections of an application with its work: starts and stops {@linkplain Component
 * components} with the leadership, and lets health checks and the database decide whether this node
 * may lead. The package documentation contains a complete example.
 *
 * <p>Thread-safe.
 */
public final class ElectionService implements AutoCloseable {

  /** The candidate attribute that lists the failed health checks and the stuck components. */
  public static final String HEALTH_ATTRIBUTE = CandidacyController.HEALTH_ATTRIBUTE;

  /** The candidate attribute that lists what raises the priority. */
  public static final String BOOST_ATTRIBUTE = CandidacyController.BOOST_ATTRIBUTE;

  private static final Duration REFRESH_INTERVAL = Duration.ofMillis(250);

  private final Elections elections;
  private final Map<String, CandidacyController> candidacies = new LinkedHashMap<>();
  private final Map<String, Lifecycle> lifecycles = new LinkedHashMap<>();
  private final List<WorkPlacement> placements = new ArrayList<>();
  private final Map<String, List<Component>> components;
  private final HealthMonitor health;
  private final Optional<DatabaseAffinity> database;
  private final Extensions extensions;
  private final HealthLog healthLog;
  private final ShardHealth shardHealth;
  private final Map<String, PublishedReason> reasons = new ConcurrentHashMap<>(); // By check.
  private final TimeSource time;
  private final EventLoop loop;
  private final NodeStatus status;
  private final AtomicBoolean partsClosed = new AtomicBoolean();
  private volatile LifecycleSettings settings;

  private ElectionService(Builder builder) {
    this.elections = builder.elections;
    this.components = Map.copyOf(builder.components);
    LogWriter log = Internals.log(elections);
    this.extensions = new Extensions(builder.extensions, log);
    this.healthLog = new HealthLog(elections::node, log);
    this.shardHealth = new ShardHealth(elections);
    this.time = builder.environment.time();
    this.settings = builder.settings();
    requireTimeToStop(settings);
    builder.candidacies.forEach((election, candidacy) -> {
      CandidacyController controller = new CandidacyController(elections, election, candidacy);
      Lifecycle lifecycle = createLifecycle(election, builder.contenders.get(election));
      lifecycle.onChange(controller);
      candidacies.put(election, controller);
      lifecycles.put(election, lifecycle);
      WorkRules work = builder.work.get(election);
      if (work != null) {
        placements.add(
            new WorkPlacement(
                elections,
                election,
                controller,
                work,
                builder.environment.time(),
                builder.warnings));
      }
    });
    this.health =
        new HealthMonitor(builder.openChecks(), builder.environment, new HealthReaction());
    this.database =
        builder.databases.stream()
            .findFirst()
            .map(config ->
                new DatabaseAffinity(config, builder.environment, new DatabaseReaction(config)));
    this.loop = builder.environment.newLoop("service");
    this.status =
        new NodeStatus(
            elections,
            List.copyOf(candidacies.keySet()),
            election -> lifecycle(election).state(),
            this::checks);
  }

  private Lifecycle lifecycle(String election) {
    return requireNonNull(lifecycles.get(election), election);
  }

  private Lifecycle createLifecycle(String election, @Nullable Contender contender) {
    Lifecycle lifecycle =
        contender == null
            ? Lifecycle.of(
                elections, election, components.getOrDefault(election, List.of()), () -> settings)
            : Lifecycle.of(elections, election, contender);
    lifecycle.onChange(
        (name, before, now) -> extensions.report(each -> each.phaseChanged(name, before, now)));
    return lifecycle;
  }

  /** Returns a builder. Closing the service also closes the elections. */
  public static Builder builder(Elections elections) {
    return new Builder(elections);
  }

  /** Makes this node a candidate in all its elections. Returns without waiting for the store. */
  public void start() {
    // Start the checks first, so that this node cannot lead before they have passed.
    health.start();
    database.ifPresent(DatabaseAffinity::start);
    candidacies.forEach(this::campaign);
    loop.execute(() -> LowMemory.repeat(loop, REFRESH_INTERVAL, this::refresh));
  }

  private void campaign(String election, CandidacyController candidacy) {
    Lifecycle lifecycle = lifecycle(election);
    Contender contender = extensions.wrap(election, lifecycle);
    Internals.election(elections, election)
        .ifPresent(managed -> managed.describe(contender, lifecycle));
    elections.election(election).observe(lifecycle);
    // The result is ignored, because the election's views and Elections.failed() report it too.
    candidacy.campaign(contender);
  }

  /* Runs periodically, because a session can end without a new view of the election. */
  private void refresh() {
    lifecycles.values().forEach(Lifecycle::refresh);
    placements.forEach(WorkPlacement::check);
  }

  /** Returns the current state of this node. */
  public NodeStatus status() {
    return status;
  }

  private List<HealthCheck.Status> checks() {
    return Stream.concat(health.checks().stream(), database.stream().map(DatabaseAffinity::status))
        .toList();
  }

  /**
   * Replaces the candidacy in an election, including what was set through {@code
   * LeaderElection.eligible} and {@code LeaderElection.change}. Failed health checks and boosts
   * stay in force.
   *
   * @throws IllegalArgumentException if this node is not a candidate in that election
   */
  public void configure(String election, Candidacy candidacy) {
    CandidacyController controller = candidacies.get(election);
    if (controller == null) {
      throw new IllegalArgumentException("This node is not a candidate in '" + election + "'.");
    }
    controller.configure(candidacy);
  }

  /**
   * Replaces the limits for starting and stopping components, from the next call of a component on.
   *
   * @throws ConfigurationException if the components of an election could need longer to stop than
   *     the drain limit allows; then nothing changes
   */
  public void configure(LifecycleSettings next) {
    requireTimeToStop(next);
    settings = next;
  }

  private void requireTimeToStop(LifecycleSettings next) {
    Map<String, Integer> counts = new HashMap<>();
    components.forEach((election, parts) -> counts.put(election, parts.size()));
    next.requireTimeToStop(elections.config().timing().drainLimit(), counts);
  }

  /**
   * Stops the components, hands over, and closes the elections, the health checks and the
   * extensions. Takes at most the drain limit and two calls to the store. A slow log adds up to 5
   * s. If the log is blocked, closing times out, and the successor waits for the lease.
   *
   * <p>A component that outlasts the drain limit {@linkplain Elections#closeAsync keeps the session
   * open} until it or the process ends.
   *
   * <p>If the lease was already lost, this does not wait for components that are still stopping, so
   * that the process can exit quickly.
   */
  @Override
  public void close() {
    elections.close();
    closeParts();
  }

  /**
   * Like {@link #close}, but only {@linkplain Elections#leaveElections leaves} the elections, so
   * that locks keep working. Close this service or the elections afterwards.
   */
  public void leave() {
    elections.leaveElections();
    closeParts();
  }

  private void closeParts() {
    if (partsClosed.getAndSet(true)) {
      return;
    }
    extensions.close();
    health.close();
    database.ifPresent(DatabaseAffinity::close);
    loop.execute(loop::close);
  }

  /** Returns the controllers of the given elections. An empty set stands for all elections. */
  private Stream<CandidacyController> controllersOf(Set<String> elections) {
    return candidacies.entrySet().stream()
        .filter(candidacy -> elections.isEmpty() || elections.contains(candidacy.getKey()))
        .map(Map.Entry::getValue);
  }

  private void onCheckFailed(String check, Set<String> elections, String reason) {
    String redacted = FailureText.redact(reason);
    publish(check, elections, PublishedReason.first(redacted, time.nanoTime()));
    healthLog.failed(check, redacted);
    extensions.report(extension -> extension.healthChanged(check, /* healthy= */ false, redacted));
  }

  private void updateReason(String check, Set<String> elections, String reason) {
    Optional.ofNullable(reasons.get(check))
        .flatMap(published -> published.next(FailureText.redact(reason), time.nanoTime()))
        .ifPresent(next -> {
          publish(check, elections, next);
          healthLog.stillFails(check, next.text());
        });
  }

  private void publish(String check, Set<String> elections, PublishedReason reason) {
    controllersOf(elections).forEach(candidacy -> candidacy.checkFailed(check, reason.text()));
    if (elections.isEmpty()) {
      shardHealth.checkFailed(check, reason.text());
    }
    reasons.put(check, reason);
  }

  private void onCheckPassed(String check, Set<String> elections) {
    controllersOf(elections).forEach(candidacy -> candidacy.checkPassed(check));
    if (elections.isEmpty()) {
      shardHealth.checkPassed(check);
    }
    reasons.remove(check);
    healthLog.passed(check);
    extensions.report(extension -> extension.healthChanged(check, /* healthy= */ true, ""));
  }

  /** Keeps this node from leading while a health check fails. */
  private final class HealthReaction implements HealthMonitor.Listener {

    @Override
    public void unhealthy(NamedCheck check, String reason) {
      onCheckFailed(check.name(), check.elections(), reason);
    }

    @Override
    public void stillUnhealthy(NamedCheck check, String reason) {
      updateReason(check.name(), check.elections(), reason);
    }

    @Override
    public void healthy(NamedCheck check) {
      onCheckPassed(check.name(), check.elections());
    }
  }

  /**
   * Lets this node lead only while exactly one database server is writable, and raises its priority
   * if that server is nearby.
   */
  private final class DatabaseReaction implements DatabaseAffinity.Listener {

    private final DatabaseConfig config;

    DatabaseReaction(DatabaseConfig config) {
      this.config = config;
    }

    @Override
    public void unavailable(String reason) {
      onCheckFailed(DatabaseAffinity.NAME, config.elections(), reason);
    }

    @Override
    public void stillUnavailable(String reason) {
      updateReason(DatabaseAffinity.NAME, config.elections(), reason);
    }

    @Override
    public void available() {
      onCheckPassed(DatabaseAffinity.NAME, config.elections());
    }

    @Override
    public void moved(boolean local) {
      int boost = local ? config.boost() : 0;
      controllersOf(config.elections())
          .forEach(candidacy -> candidacy.boost(DatabaseAffinity.NAME, boost));
      extensions.report(extension -> extension.databaseMoved(local, boost));
    }

    @Override
    public void promotedNearby() {
      if (config.boost() > 0) {
        controllersOf(config.elections()).forEach(CandidacyController::excuseFailures);
      }
    }
  }

  /** Collects the parts of a service. */
  public static final class Builder {

    private final Elections elections;
    private final Map<String, Candidacy> candidacies = new LinkedHashMap<>();
    private final Map<String, List<Component>> components = new LinkedHashMap<>();
    private final Map<String, Contender> contenders = new LinkedHashMap<>();
    private final Map<String, WorkRules> work = new HashMap<>();
    private final List<NamedCheck> checks = new ArrayList<>();
    private final List<DatabaseConfig> databases = new ArrayList<>();
    private final List<NodeExtension> extensions = new ArrayList<>();
    private @Nullable LifecycleSettings settings;
    private Optional<ServiceConfig> config = Optional.empty();
    private Environment environment = Environment.system();
    private Consumer<String> warnings = WorkPlacement::log;

    private Builder(Elections elections) {
      this.elections = elections;
    }

    /**
     * Applies the configured candidacies, health checks, database and lifecycle limits. The other
     * methods add to these. If they set the same thing, {@link #build} fails.
     *
     * @throws IllegalStateException if it was already called
     */
    public Builder configure(ServiceConfig given) {
      if (config.isPresent()) {
        throw new IllegalStateException("This builder already has a ServiceConfig. Pass only one.");
      }
      config = Optional.of(given);
      given.candidacies().forEach(candidacies::putIfAbsent);
      given.database().ifPresent(databases::add);
      return this;
    }

    private Duration drainLimit() {
      return elections.config().timing().drainLimit();
    }

    private LifecycleSettings settings() {
      return Optional.ofNullable(settings)
          .or(() -> config.flatMap(given -> given.lifecycle(drainLimit())))
          .orElseGet(() -> LifecycleSettings.defaults(drainLimit()));
    }

    /* Must not be called before build(), because opening a check can start a thread. */
    private List<NamedCheck> openChecks() {
      return Stream.concat(configuredChecks().map(CheckConfig::open), checks.stream()).toList();
    }

    private Stream<CheckConfig> configuredChecks() {
      return config.stream().flatMap(given -> given.checks().stream());
    }

    /** Makes this node a candidate in an election. */
    public Builder candidate(String election, Candidacy candidacy) {
      candidacies.put(election, candidacy);
      return this;
    }

    /** Adds what runs while this node leads an election. Components start in the given order. */
    public Builder components(String election, Component... added) {
      components.computeIfAbsent(election, name -> new ArrayList<>()).addAll(List.of(added));
      return this;
    }

    /** Sets a contender, which does the work of an election without components. */
    public Builder contender(String election, Contender contender) {
      contenders.put(election, contender);
      return this;
    }

    /**
     * Tells the other candidates what this node does while it leads an election: these jobs, and
     * the components that were added so far. A node with neither leads only while no candidate with
     * work may lead, whatever their priorities are. Nodes log a warning if their work differs for
     * longer than a deployment takes.
     */
    public Builder work(String election, Set<String> jobs) {
      Set<String> names = new HashSet<>(jobs);
      // String.valueOf allows for a mock in an application's test, whose name is null.
      components
          .getOrDefault(election, List.of())
          .forEach(part -> names.add(String.valueOf(part.name())));
      work.put(election, new WorkRules(names));
      return this;
    }

    /** Replaces the log for warnings about different work, for tests. */
    Builder warnings(Consumer<String> replacement) {
      warnings = replacement;
      return this;
    }

    /** Changes the limits for starting and stopping components. */
    public Builder lifecycle(LifecycleSettings changed) {
      settings = changed;
      return this;
    }

    /** Adds a health check. While it fails, this node does not lead. */
    public Builder healthCheck(NamedCheck check) {
      checks.add(check);
      return this;
    }

    /** Sets the database that this node needs to lead. */
    public Builder database(DatabaseConfig config) {
      databases.add(config);
      return this;
    }

    /** Adds an extension, for example metrics. */
    public Builder extension(NodeExtension extension) {
      extensions.add(extension);
      return this;
    }

    /** Replaces the clock and the threads of the health checks, for tests. */
    public Builder environment(Environment replacement) {
      environment = replacement;
      return this;
    }

    /**
     * Finds the mistakes that {@link #build} would find, without starting a thread or opening
     * anything. Uses only the configuration of the elections.
     *
     * @throws ConfigurationException if the parts do not fit together
     */
    public void validate() {
      List<String> problems = inconsistencies();
      checkUniqueNames("health checks", checks.stream().map(NamedCheck::name), problems);
      Map<String, Integer> counts = new HashMap<>();
      components.forEach((election, parts) -> {
        checkUniqueNames(
            "components of '" + election + "'", parts.stream().map(Component::name), problems);
        counts.put(election, parts.size());
      });
      if (!problems.isEmpty()) {
        throw new ConfigurationException(problems);
      }
      settings().requireTimeToStop(drainLimit(), counts);
    }

    /**
     * Creates the service and opens its extensions.
     *
     * @throws ConfigurationException listing all inconsistent settings, or if an extension cannot
     *     be opened. Nothing is left open then, except for the elections.
     */
    public ElectionService build() {
      List<String> problems = inconsistencies();
      if (!problems.isEmpty()) {
        throw new ConfigurationException(problems);
      }
      ElectionService service = new ElectionService(this);
      try {
        extensions.forEach(extension -> extension.open(service.status));
      } catch (RuntimeException e) {
        service.extensions.close();
        service.health.close();
        service.database.ifPresent(DatabaseAffinity::close);
        service.loop.close();
        throw e;
      }
      if (config.isPresent()) {
        Internals.find(elections).ifPresent(node -> node.unappliedSettings().clear());
      }
      return service;
    }

    private List<String> inconsistencies() {
      List<String> problems = new ArrayList<>();
      config.ifPresent(given -> reconcile(given, problems));
      checkNames(problems);
      checkWork(problems);
      checkDatabase(problems);
      return problems;
    }

    /** Adds the configured candidacies that the work needs, and reports conflicts with the code. */
    private void reconcile(ServiceConfig given, List<String> problems) {
      Stream.concat(components.keySet().stream(), contenders.keySet().stream())
          .forEach(election -> candidacies.computeIfAbsent(election, given.candidacies()::get));
      Consumer<String> conflict =
          subject ->
              problems.add(
                  subject + " is set in the configuration and in code. Remove one of the two.");
      given
          .candidacies()
          .forEach((election, candidacy) -> {
            if (!candidacy.equals(candidacies.get(election))) {
              conflict.accept("primacy.elections: the candidacy in '" + election + "'");
            }
          });
      for (CheckConfig check : given.checks()) {
        String key = "primacy.health.checks." + check.name();
        checkElectionsKnown(key, check.elections(), problems);
        if (checks.stream().anyMatch(other -> other.name().equals(check.name()))) {
          conflict.accept(key);
        }
      }
      if (given.database().isPresent() && databases.size() > 1) {
        conflict.accept("primacy.database");
      }
      if (given.lifecycle(drainLimit()).isPresent() && settings != null) {
        conflict.accept("primacy.lifecycle");
      }
    }

    private static void checkUniqueNames(
        String subject, Stream<String> names, List<String> problems) {
      Set<String> seen = new HashSet<>();
      names
          .filter(name -> !seen.add(name))
          .forEach(name ->
              problems.add("Two " + subject + " are called '" + name + "': rename one of them."));
    }

    private void checkNames(List<String> problems) {
      for (NamedCheck check : checks) {
        checkElectionsKnown("Health check '" + check.name() + "'", check.elections(), problems);
      }
      checkElectionsKnown("A component", components.keySet(), problems);
      checkElectionsKnown("A job", work.keySet(), problems);
      checkElectionsKnown("A contender", contenders.keySet(), problems);
    }

    private void checkElectionsKnown(String subject, Set<String> named, List<String> problems) {
      named.stream()
          .filter(election -> !candidacies.containsKey(election))
          .sorted()
          .forEach(election ->
              problems.add(
                  subject
                      + " belongs to election '"
                      + election
                      + "', in which this node is not a candidate. Candidate in: "
                      + String.join(", ", candidacies.keySet())
                      + "."));
    }

    private void checkWork(List<String> problems) {
      components.forEach((election, parts) -> {
        if (contenders.containsKey(election)) {
          problems.add(
              "Election '"
                  + election
                  + "' has a contender and the components "
                  + parts.stream().map(Component::name).toList()
                  + ": register either the contender or the components.");
        }
      });
    }

    private void checkDatabase(List<String> problems) {
      if (databases.size() > 1 && config.flatMap(ServiceConfig::database).isEmpty()) {
        problems.add("Two databases are configured. Remove one of them.");
      }
      if (!databases.isEmpty()
          && Stream.concat(
                  configuredChecks().map(CheckConfig::name), checks.stream().map(NamedCheck::name))
              .anyMatch(DatabaseAffinity.NAME::equals)) {
        problems.add(
            "Health check '"
                + DatabaseAffinity.NAME
                + "' has the name that the database uses. Choose another name.");
      }
      databases.forEach(database -> checkDatabase(database, problems));
    }

    private void checkDatabase(DatabaseConfig database, List<String> problems) {
      if (database.servers().isEmpty()) {
        problems.add("The database has no servers. Name at least one.");
      }
      Set<String> names = new HashSet<>();
      for (DatabaseConfig.Server server : database.servers()) {
        if (!Names.isValid(server.name())) {
          problems.add(
              "The database has a server '" + server.name() + "': write " + Names.FORM + ".");
        } else if (!names.add(server.name())) {
          problems.add("The database has two servers '" + server.name() + "'. Rename one of them.");
        }
      }
      candidacies.forEach((election, candidacy) -> {
        if (database.boost() > 0
            && database.concerns(election)
            && !candidacy.failback().isWanted()) {
          problems.add(
              "The database moves the leader of '"
                  + election
                  + "' to the writable server only if that election allows failback. Configure"
                  + " failback { hold-off = 30s } there, or set the boost to 0.");
        }
      });
      checkElectionsKnown("The database", database.elections(), problems);
    }
  }
}
