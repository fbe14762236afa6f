package io.primacy.spring.internal.lifecycle;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Elections;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.spi.TimeSource;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.annotations.KnownWork;
import io.primacy.spring.internal.annotations.LeaderOnlyMethod;
import io.primacy.spring.internal.config.Dependency;
import io.primacy.spring.internal.config.PrimacyProperties;
import io.primacy.spring.internal.config.TrainingRun;
import io.primacy.spring.internal.jobs.JobElections;
import io.primacy.spring.internal.jobs.JobNames;
import io.primacy.spring.internal.jobs.JobRunner;
import io.primacy.spring.internal.methods.LeaderCalls;
import io.primacy.spring.internal.methods.LeaderMethods;
import io.primacy.spring.internal.methods.LeaderOnlyInterceptor;
import io.primacy.spring.internal.methods.LeaderOnlyProcessor;
import io.primacy.spring.internal.methods.LeaderSequence;
import io.primacy.spring.internal.methods.ListenerContainer;
import io.primacy.spring.internal.tx.DataSourceFences;
import io.primacy.spring.internal.tx.FencedTransactions;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.ResolvableType;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/**
 * Makes this instance a candidate once the application has started. At shutdown, it lets the
 * leader's methods finish and hands over first, while all other beans still work. The session stays
 * open until {@link PrimacyNode} closes it, because other beans may still use locks.
 *
 * <p>For each election, this class owns the {@link LeaderMethods}, which admits calls of {@link
 * LeaderOnly} methods, and the {@link JobRunner}, which runs the scheduled ones.
 */
public final class PrimacyLifecycle
    implements LeaderCalls,
        SmartInitializingSingleton,
        SmartLifecycle,
        AutoCloseable,
        JobElections {

  public static final String BEAN = "primacyLifecycle";

  private final Elections elections;
  private final Map<String, LeaderMethods> methods = new LinkedHashMap<>();
  private final Map<String, JobRunner> jobs = new LinkedHashMap<>(); // By election.
  private final ConfigurableListableBeanFactory beans;
  private final ApplicationEventPublisher events;
  private final ObjectProvider<NodeExtension> extensions;
  private final ObjectProvider<Consumer<ElectionService.Builder>> customizers;

  private volatile @Nullable ElectionService service; // Replaced when the context restarts.

  /* All set once, while the application starts. */
  private ElectionService.@Nullable Builder serviceBuilder;
  private @Nullable FencedTransactions fencedTransactions; // Only if there are fenced methods.
  private List<LeaderOnlyMethod> annotatedMethods = List.of();

  private volatile boolean running;
  private volatile boolean closed;

  /**
   * @param names this instance's elections; the first is the default for methods that name none
   */
  public PrimacyLifecycle(
      Elections elections,
      TimeSource time,
      List<String> names,
      ApplicationEventPublisher events,
      ConfigurableListableBeanFactory beans,
      ObjectProvider<NodeExtension> extensions,
      ObjectProvider<Consumer<ElectionService.Builder>> customizers) {
    this.elections = elections;
    this.events = events;
    this.beans = beans;
    this.extensions = extensions;
    this.customizers = customizers;
    for (String name : names) {
      LeaderMethods leaderMethods = new LeaderMethods(name);
      methods.put(name, leaderMethods);
      jobs.put(name, new JobRunner(leaderMethods, elections, time));
    }
  }

  @Override
  public LeaderMethods methods(String election) {
    LeaderMethods found =
        election.isEmpty() ? methods.values().iterator().next() : methods.get(election);
    if (found == null) {
      throw new StartupException(
          "@LeaderOnly names the election '"
              + election
              + "', but primacy.elections contains only "
              + String.join(", ", methods.keySet())
              + ". Add it there, or correct the name.");
    }
    return found;
  }

  @Override
  public @Nullable Object run(
      Method method,
      LeaderOnly annotation,
      LeaderMethods.Origin origin,
      Callable<@Nullable Object> body)
      throws Exception {
    FencedTransactions fence = fencedTransactions;
    return methods(annotation.value())
        .run(
            method,
            origin,
            leadership ->
                annotation.fenced() || (fence != null && isFencedByDefault(method, annotation))
                    ? requireNonNull(fence).call(method, annotation.fenced(), leadership, body)
                    : body.call());
  }

  private static boolean isFencedByDefault(Method method, LeaderOnly annotation) {
    return !annotation.unfenced() && !LeaderOnlyInterceptor.isReactive(method);
  }

  /** Returns all methods with {@link LeaderOnly}. */
  @Override
  public List<LeaderOnlyMethod> annotatedMethods() {
    return annotatedMethods;
  }

  /** Returns the periodic jobs of the election that an annotation names. */
  @Override
  public JobRunner jobs(LeaderOnly annotation) {
    return jobs(methods(annotation.value()).election());
  }

  /** Returns the periodic jobs of all elections. */
  public Collection<JobRunner> jobs() {
    return jobs.values();
  }

  /** Returns the periodic jobs of one of the elections of this instance. */
  public JobRunner jobs(String election) {
    return requireNonNull(jobs.get(election));
  }

  /** Returns the state of this instance. */
  public NodeStatus status() {
    return requireNonNull(service, "The application has not started.").status();
  }

  @Override
  public void afterSingletonsInstantiated() {
    prepare();
    watchListeners();
    // With spring.context.checkpoint=onRefresh, Spring takes a CRaC checkpoint before it starts any
    // bean, and so never calls stop(). The connections must be closed here instead.
    if (DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(
        SpringProperties.getProperty(DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME))) {
      stop();
      elections.close();
    }
  }

  private void watchListeners() {
    List<ListenerContainer.Registry> registries =
        List.copyOf(beans.getBeansOfType(ListenerContainer.Registry.class).values());
    methods.values().forEach(leaderMethods -> leaderMethods.listeners().watch(registries));
    // Makes this bean stop before the JMS and RabbitMQ registries, which have the same phase.
    // Otherwise a listener of Revoked could not wait for the messages in progress.
    for (String name :
        beans.getBeanNamesForType(
            SmartLifecycle.class, /* includeNonSingletons= */ false, /* allowEagerInit= */ false)) {
      if (name.endsWith("ListenerEndpointRegistry")) {
        beans.registerDependentBean(name, BEAN);
      }
    }
  }

  private void prepare() {
    Set<String> strict = new HashSet<>();
    Set<String> byDefault = new HashSet<>();
    annotatedMethods = beans.getBean(LeaderOnlyProcessor.class).find();
    for (LeaderOnlyMethod method : annotatedMethods) {
      JobNames.requireValidName(method);
      String election = methods(method.annotation().value()).election();
      if (method.annotation().fenced() && method.annotation().unfenced()) {
        throw new StartupException(
            "@LeaderOnly on " + method.method() + " has both fenced and unfenced. Remove one.");
      } else if (method.annotation().fenced()) {
        strict.add(election);
      } else if (isFencedByDefault(method.method(), method.annotation())) {
        byDefault.add(election);
      }
    }
    ElectionService.Builder builder = ElectionService.builder(elections);
    serviceBuilder = builder;
    if (!PrimacyProperties.isCandidate(beans.getBean(Environment.class))) {
      logNotACandidate();
      service = builder.build();
      return;
    }
    PrimacyProperties.candidacies(beans.getBean(Environment.class)).forEach(builder::candidate);
    if (!strict.isEmpty()) {
      for (Dependency each : List.of(Dependency.FENCE, Dependency.TRANSACTIONS)) {
        each.require("@LeaderOnly(fenced = true)");
      }
    }
    if (beans.containsBean(DataSourceFences.BEAN)) {
      Optional<FencedTransactions> fence =
          FencedTransactions.create(elections, strict, byDefault, beans);
      fencedTransactions = fence.orElse(null);
      fence.ifPresent(builder::extension);
    }
    extensions.orderedStream().forEach(builder::extension);
    customizers.orderedStream().forEach(customizer -> customizer.accept(builder));
    jobs.values().forEach(builder::extension);
    KnownWork work = new KnownWork(beans);
    methods.forEach(
        (name, leaderMethods) -> builder.work(name, work.of(annotatedMethods(leaderMethods))));
    // Add these last, so that methods run only after all other components have started.
    methods.forEach((name, leaderMethods) ->
        builder.components(name, new LeaderSequence(leaderMethods, events, elections), jobs(name)));
    service = builder.build();
  }

  private void logNotACandidate() {
    Log log = LogFactory.getLog("io.primacy.spring.PrimacyLifecycle");
    log.info("This instance is not a candidate, so it never runs methods with @LeaderOnly");
    // The customizers are not run to see whether they add a health check, because they may depend
    // on beans that only candidates have.
    String[] ignored =
        beans.getBeanNamesForType(
            ResolvableType.forClassWithGenerics(Consumer.class, ElectionService.Builder.class),
            /* includeNonSingletons= */ true,
            /* allowEagerInit= */ false);
    if (ignored.length > 0 && !TrainingRun.isActive()) {
      log.warn(
          "With primacy.candidate=false, beans of type Consumer<ElectionService.Builder> are ignored: "
              + String.join(", ", ignored)
              + ". A health check that they add never runs, so it moves no shards. If this instance"
              + " runs shards, remove that setting. Otherwise declare those beans only on candidates.");
    }
  }

  private List<LeaderOnlyMethod> annotatedMethods(LeaderMethods leaderMethods) {
    return annotatedMethods.stream()
        .filter(method -> methods(method.annotation().value()).equals(leaderMethods))
        .toList();
  }

  @Override
  public void start() {
    if (closed) {
      RestartableElections.reopen(elections);
      jobs.values().forEach(JobRunner::reopened);
      service = requireNonNull(serviceBuilder).build();
      closed = false;
    }
    SpringLogBridge.install();
    // Only a restart helps after such a failure, so report it as a liveness failure.
    elections
        .failed()
        .thenAccept(
            failure -> AvailabilityChangeEvent.publish(events, failure, LivenessState.BROKEN));
    for (String election : methods.keySet()) {
      elections.election(election).observe(new StandbyLog(elections));
    }
    // After a restart, Spring starts all containers, even those without auto-startup.
    methods.values().forEach(leaderMethods -> leaderMethods.listeners().stopUnlessLeading());
    requireNonNull(service).start();
    running = true;
  }

  /* Blocks, so that Spring stops nothing else before this instance has handed over. */
  @Override
  public void stop() {
    close();
  }

  @Override
  public void close() {
    running = false;
    closed = true;
    if (service != null) {
      SpringLogBridge.install(); // Covers loggers that were created since startup.
      service.leave();
    }
  }

  @Override
  public boolean isRunning() {
    return running;
  }
}
