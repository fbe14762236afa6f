package io.primacy.election.service.metrics;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;
import static java.util.stream.Collectors.toUnmodifiableMap;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.primacy.election.Contender;
import io.primacy.election.ElectionView;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import io.primacy.election.NodeView;
import io.primacy.election.Renewals;
import io.primacy.election.SessionView;
import io.primacy.election.internal.admin.Administration;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.ManagedElection;
import io.primacy.election.internal.admin.WorkFailure;
import io.primacy.election.service.ElectionStatus;
import io.primacy.election.service.LifecycleState;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.internal.LeaderState;
import io.primacy.election.service.internal.MeterRegistration;
import io.primacy.election.spi.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Registers the meters of a node and its elections in the registry of the application.
 * docs/reference/metrics.md lists their names. Each has the labels {@code namespace} and {@code
 * node}: without them, the alerts would mistake the leaders of two applications for a split brain.
 *
 * <p>A node without a configured name can be renamed; all meters then restart under the new name.
 *
 * <p>All counters exist from the start with the value 0, so that the first event is an increase.
 */
public final class ElectionMetrics implements NodeExtension {

  private static final List<String> NODE_METER_PREFIXES =
      List.of(
          "primacy.session.",
          "primacy.store.",
          "primacy.health.",
          "primacy.locks.",
          "primacy.handovers.");

  // All elections share these labels, because each has a meter for every value.
  private static final Map<LifecycleState.Phase, Tag> STATE_LABELS =
      Stream.of(LifecycleState.Phase.values())
          .collect(toUnmodifiableMap(phase -> phase, phase -> Tag.of("state", phase.word())));
  private static final Map<EndReason, Tag> REASON_LABELS =
      Stream.of(EndReason.values())
          .collect(
              toUnmodifiableMap(
                  reason -> reason,
                  reason -> Tag.of("reason", reason.name().toLowerCase(Locale.ROOT))));

  private final MeterRegistry registry;
  private final WorkTimers timers;
  private volatile Tags labels = Tags.empty();
  // The labels of each election, which its meters share.
  private volatile Map<String, Tags> electionLabels = Map.of();
  private volatile Optional<MeterRegistration> registration = Optional.empty();

  /** Creates the extension. The meters are registered when the service opens it. */
  public ElectionMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.timers = new WorkTimers(registry, this::tags, System::nanoTime);
  }

  @Override
  public void open(NodeStatus node) {
    MeterRegistration meters =
        new MeterRegistration(node.elections(), name -> register(node, name));
    registration = Optional.of(meters);
    meters.open();
  }

  private Registration register(NodeStatus node, String nodeName) {
    List<Registration> observers = new ArrayList<>();
    Registration removal =
        () -> {
          observers.forEach(Registration::close);
          Set<String> elections = new HashSet<>(node.names());
          registry.getMeters().stream()
              .filter(meter -> wasRegisteredHere(meter, elections))
              .forEach(registry::remove);
        };
    try {
      registerAll(node, nodeName, observers);
    } catch (RuntimeException | Error e) {
      removal.close();
      throw e;
    }
    return removal;
  }

  private void registerAll(NodeStatus node, String nodeName, List<Registration> observers) {
    labels = Tags.of("namespace", node.elections().config().namespace(), "node", nodeName);
    Map<String, Tags> byElection = new HashMap<>();
    node.names().forEach(election -> byElection.put(election, labels.and("election", election)));
    electionLabels = byElection;
    registerSession(node);
    registerHeldUpHandovers(node);
    new StoreMeters(node.elections(), labels).bindTo(registry);
    observers.add(LockMeters.observe(node.elections(), registry, labels));
    node.checks().forEach(check -> registerCheck(node, check.name()));
    for (String election : node.names()) {
      registerElection(node, election);
      registerCounters(election);
      registerFence(node, election);
      registerFailures(node, election);
      timers.register(election);
      TransitionMeters transitions =
          new TransitionMeters(
              registry, tags(election), System::nanoTime, view -> leaderSilenceMillis(node, view));
      observers.add(node.elections().election(election).observe(transitions));
    }
  }

  /**
   * Returns how long ago the recorded leader last renewed its session, in milliseconds; empty while
   * it is alive, or if this node does not watch it.
   */
  private static OptionalLong leaderSilenceMillis(NodeStatus node, ElectionView view) {
    Optional<NodeView> session =
        view.leader().flatMap(leader -> node.elections().watched(leader.node()));
    long now = node.elections().wallMillis();
    OptionalLong renewedAt = session.map(NodeView::renewedAt).orElse(OptionalLong.empty());
    return LeaderState.of(view, session, now).leads() || renewedAt.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(Math.max(0, now - renewedAt.getAsLong()));
  }

  private Tags tags(String election) {
    return requireNonNullElseGet(
        electionLabels.get(election), () -> labels.and("election", election));
  }

  @Override
  public void phaseChanged(String election, LifecycleState before, LifecycleState now) {
    registration.ifPresent(MeterRegistration::update);
    timers.onPhaseChanged(election, before, now);
  }

  /**
   * Removes the meters. A registry keeps the first gauge with a given name, so it would keep
   * showing the closed elections after the application has opened new ones.
   */
  @Override
  public void close() {
    registration.ifPresent(MeterRegistration::close);
    registration = Optional.empty();
  }

  /*
   * Matches by labels and name, because the application's registry can also hold the meters of
   * other elections and of shard groups. The Spring Boot starter removes those of its jobs itself.
   */
  private boolean wasRegisteredHere(Meter meter, Set<String> elections) {
    Meter.Id id = meter.getId();
    if (labels.stream()
        .anyMatch(label -> labelDiffers(label.getValue(), id.getTag(label.getKey())))) {
      return false;
    }
    String election = id.getTag("election");
    return election == null
        ? NODE_METER_PREFIXES.stream().anyMatch(id.getName()::startsWith)
        : id.getName().startsWith("primacy.")
            && !id.getName().startsWith("primacy.job.")
            && elections.contains(election);
  }

  /* A missing label is no difference, because an application's meter filter may have removed it. */
  private static boolean labelDiffers(String expected, @Nullable String found) {
    return found != null && !found.equals(expected);
  }

  private void registerSession(NodeStatus node) {
    Gauge.builder("primacy.session.open", () -> isOpen(node.session()) ? 1 : 0)
        .tags(labels)
        .description(
            "Whether the session of this node is open and its lease has time left: 1 or 0.")
        .register(registry);
    Gauge.builder("primacy.session.incarnation", () -> node.session().incarnation())
        .tags(labels)
        .description("Increases each time the node opens a new session.")
        .register(registry);
    Gauge.builder("primacy.store.refused", () -> node.session().refusal().isPresent() ? 1 : 0)
        .tags(labels)
        .description(
            "Whether the store rejects this node until an operator changes something, for"
                + " example a permission: 1 or 0.")
        .register(registry);
    ElectionsConfig config = node.elections().config();
    registerSessionGauge(
        node,
        "primacy.session.lease",
        "The lease in the last confirmed renewal, or the configured one without a session.",
        session -> session.lease().isZero() ? config.timing().lease() : session.lease());
    registerSessionGauge(
        node,
        "primacy.session.remaining",
        "How long the session lasts without another renewal.",
        SessionView::remaining);
    registerSessionGauge(
        node,
        "primacy.session.least.headroom",
        "The least lease time that remained when a renewal was confirmed, over the last "
            + Renewals.REMEMBERED
            + " renewals or more.",
        session -> session.renewals().leastHeadroom());
    registerSessionGauge(
        node,
        "primacy.session.last.renewal",
        "How long the last renewal took, from sending it until it was confirmed.",
        session -> session.renewals().last());
    registerSessionGauge(
        node,
        "primacy.session.longest.interruption",
        "The longest time from when a renewal was due until one was confirmed, over two"
            + " weeks, on this node and the nodes that it watches.",
        session -> session.interruptions().longest());
    registerSessionGauge(
        node,
        "primacy.session.suitable.lease",
        "The length that an adaptive lease would have with these interruptions.",
        session -> session.interruptions().lease(config));
    FunctionTimer.builder(
            "primacy.session.renewal",
            node,
            source -> source.session().renewals().count(),
            source -> source.session().renewals().total().toNanos(),
            TimeUnit.NANOSECONDS)
        .tags(labels)
        .description("Confirmed renewals since the session was opened.")
        .register(registry);
  }

  private void registerHeldUpHandovers(NodeStatus node) {
    Optional<Administration> internals = Internals.find(node.elections());
    Gauge.builder(
            "primacy.handovers.held.up",
            () -> internals.map(Administration::heldUpHandovers).orElse(0L))
        .tags(labels)
        .description(
            "In how many elections and shards the next leader waits for work of this node that has"
                + " not stopped in time.")
        .register(registry);
  }

  private static boolean isOpen(SessionView session) {
    return session.state() == SessionView.State.OPEN && !session.remaining().isZero();
  }

  private void registerSessionGauge(
      NodeStatus node, String name, String description, Function<SessionView, Duration> value) {
    Gauge.builder(name, () -> value.apply(node.session()).toNanos() / 1e9)
        .tags(labels)
        .baseUnit("seconds")
        .description(description)
        .register(registry);
  }

  private void registerCheck(NodeStatus node, String name) {
    Gauge.builder("primacy.health.check.healthy", () -> isHealthy(node, name) ? 1 : 0)
        .description("Whether a health check lets this node lead: 1 or 0.")
        .tags(labels.and("check", name))
        .register(registry);
  }

  private static boolean isHealthy(NodeStatus node, String name) {
    return node.checks().stream()
        .filter(check -> check.name().equals(name))
        .anyMatch(HealthCheck.Status::healthy);
  }

  private void registerElection(NodeStatus node, String election) {
    registerElectionGauge(
        node,
        election,
        "primacy.leader",
        "Whether this node leads, as isHeld() says at this moment: 1 or 0.",
        status -> status.held().isPresent() ? 1 : 0);
    registerElectionGauge(
        node,
        election,
        "primacy.active",
        "Whether this node leads and its components have started, as /leader says: 1 or 0.",
        status -> status.isActive() ? 1 : 0);
    registerElectionGauge(
        node,
        election,
        "primacy.fencing.token",
        "The highest fencing token that this node saw in the record; 0 before the first.",
        status -> status.view().flatMap(ElectionView::token).map(FencingToken::value).orElse(0L));
    registerElectionGauge(
        node,
        election,
        "primacy.candidates",
        "How many candidates in the record may lead. Includes candidates whose process is dead until"
            + " they are removed.",
        status -> status.view().map(ElectionMetrics::countEligible).orElse(0L));
    for (LifecycleState.Phase phase : LifecycleState.Phase.values()) {
      Gauge.builder("primacy.state", () -> node.election(election).state().phase() == phase ? 1 : 0)
          .description("The phase of the work of this node: 1 for the current phase, else 0.")
          .tags(tags(election).and(requireNonNull(STATE_LABELS.get(phase))))
          .register(registry);
    }
  }

  private void registerFailures(NodeStatus node, String election) {
    Optional<ManagedElection> managed = Internals.election(node.elections(), election);
    Gauge.builder(
            "primacy.work.failures",
            () -> managed.flatMap(ManagedElection::failure).map(WorkFailure::count).orElse(0L))
        .description(
            "How often in a row the work of this node has failed; 0 after a minute of work.")
        .tags(tags(election))
        .register(registry);
    Gauge.builder(
            "primacy.work.failed.recently",
            () ->
                managed
                        .flatMap(ManagedElection::failure)
                        .filter(WorkFailure::delaysFailback)
                        .isPresent()
                    ? 1
                    : 0)
        .description(
            "Whether the wait after the last failure of this node's work still lasts: 1 or 0.")
        .tags(tags(election))
        .register(registry);
  }

  private void registerFence(NodeStatus node, String election) {
    FunctionCounter.builder(
            "primacy.fence.refused",
            node.elections().election(election),
            LeaderElection::refusedWrites)
        .description(
            "This node's writes that a resource rejected because another node had taken" + " over.")
        .tags(tags(election))
        .register(registry);
  }

  private void registerElectionGauge(
      NodeStatus node,
      String election,
      String name,
      String description,
      ToDoubleFunction<ElectionStatus> value) {
    Gauge.builder(name, () -> value.applyAsDouble(node.election(election)))
        .description(description)
        .tags(tags(election))
        .register(registry);
  }

  private static long countEligible(ElectionView view) {
    return view.candidates().stream().filter(view::mayLead).count();
  }

  private void registerCounters(String election) {
    begunCounter(election);
    refusedCounter(election, /* ran= */ false);
    refusedCounter(election, /* ran= */ true);
    for (EndReason reason : EndReason.values()) {
      endedCounter(election, reason);
    }
  }

  /** Counts the leaderships of this node and the actions that they refuse. */
  @Override
  public Contender wrap(String election, Contender contender) {
    return new Contender() {
      @Override
      public void granted(Leadership leadership) throws Exception {
        registration.ifPresent(MeterRegistration::update);
        begunCounter(election).increment();
        contender.granted(counted(leadership));
      }

      @Override
      public void revoked(Leadership leadership, EndReason reason) throws Exception {
        Leadership forwarded = leadership;
        try {
          endedCounter(election, reason).increment();
          forwarded = counted(leadership);
        } finally {
          contender.revoked(forwarded, reason); // The work must stop even if the registry throws.
        }
      }
    };
  }

  private Leadership counted(Leadership leadership) {
    return new CountedLeadership(
        leadership,
        refusedCounter(leadership.election(), /* ran= */ false),
        refusedCounter(leadership.election(), /* ran= */ true));
  }

  private Counter begunCounter(String election) {
    return Counter.builder("primacy.leaderships.begun")
        .description("Leaderships that were granted to this node.")
        .tags(tags(election))
        .register(registry);
  }

  private Counter endedCounter(String election, EndReason reason) {
    return Counter.builder("primacy.leaderships.ended")
        .description("Leaderships of this node that ended, by reason.")
        .tags(tags(election).and(requireNonNull(REASON_LABELS.get(reason))))
        .register(registry);
  }

  private Counter refusedCounter(String election, boolean ran) {
    return Counter.builder("primacy.refused.actions")
        .description(
            "Calls of whileHeld() that ended with NotLeadingException: the action did not run, or"
                + " was still running when the leadership ended.")
        .tags(tags(election).and("ran", ran ? "yes" : "no"))
        .register(registry);
  }
}
