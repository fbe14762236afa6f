package io.primacy.election.tck;

import io.primacy.election.tck.internal.cluster.TckCluster;
import io.primacy.election.tck.internal.report.ConsoleReport;
import io.primacy.election.tck.internal.report.ReportFiles;
import io.primacy.election.tck.internal.report.Specification;
import io.primacy.election.tck.internal.report.TckReport;
import io.primacy.election.tck.internal.report.TckReport.Verdict;
import io.primacy.election.tck.internal.rules.Rule;
import io.primacy.election.tck.internal.timing.Attempt;
import io.primacy.election.tck.internal.timing.Leniency;
import io.primacy.election.tck.internal.timing.LoadMeter;
import io.primacy.election.tck.sim.VirtualTime;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestWatcher;
import org.junit.jupiter.api.function.Executable;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/**
 * Connects JUnit with a {@link TckRun}: runs each <em>rule</em> (one test of the kit), gives it a
 * verdict, and explains failures.
 *
 * <p>JUnit's own result would not be enough. A correct store can miss a time limit on a busy
 * machine, and a wrong store can pass if the harness's fault has no effect. So a rule can get
 * several <em>attempts</em>, each with a new {@link TckCluster}, and its faults are verified. For
 * example, HINT-4 deletes a record and waits for a hint:
 *
 * <ol>
 *   <li>{@link #evaluateExecutionCondition} skips the rule if it does not apply to the store.
 *       Otherwise, that method waits until the rule may run.
 *   <li>In the first attempt, no hint arrives in time. The machine is overloaded and a read is slow
 *       too, so the hint may merely be late. After a prompt read, the rule would have failed here.
 *   <li>Less than 100 s have passed, so {@link #interceptTestMethod} makes a second attempt, which
 *       passes.
 *   <li>{@link TckRun#verifyFaults} checks that the harness's deletion has an effect. If not, the
 *       verdict is {@code INCONCLUSIVE}.
 *   <li>The verdict is {@code PASSED}. The report lists the repetition as a {@link Leniency}.
 * </ol>
 *
 * <p>Configuration: {@code tck.rules} selects rules with patterns such as {@code WRITE-*,READ-1},
 * which makes the report incomplete; {@code tck.reports} is the folder for reports, by default
 * {@code target/tck}; {@code tck.store.version} is the version of the provider, by default that in
 * the manifest of its jar.
 */
final class TckExtension
    implements BeforeAllCallback,
        AfterAllCallback,
        ExecutionCondition,
        BeforeEachCallback,
        AfterEachCallback,
        ParameterResolver,
        InvocationInterceptor,
        TestExecutionExceptionHandler,
        TestWatcher {

  /** The namespace in JUnit's key-value store, which is unrelated to the store under test. */
  private static final ExtensionContext.Namespace STORE =
      ExtensionContext.Namespace.create(TckExtension.class);

  /** The key under which JUnit's store holds the rule's slot; see {@link TckRun#acquireSlot}. */
  private static final String SLOT = "slot";

  private static final Logger LOG = System.getLogger(TckExtension.class.getName());

  /* How long after its start a rule may be repeated. JUnit aborts most rules after 5 minutes. */
  private static final long REPETITION_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(100);

  /*
   * How often a rule is repeated because the fault hit the client before it had sent its write. If
   * that happens more often, bad luck is not the cause.
   */
  private static final int MAX_UNSENT_WRITE_REPETITIONS = 4;

  private static final String UNSENT_WRITE_REASON =
      "the fault hit the client before it had sent its write";

  private static final String INCONCLUSIVE_REASON = "the attempt was inconclusive";

  private static final String INCONCLUSIVE_MESSAGE =
      "%s is inconclusive, so this run certifies nothing: %s. Load: %s.";

  private static final String TOO_SLOW_MESSAGE =
      "The machine is too slow for this rule, so it proves nothing about the store: %s."
          + " Repeat the rule on a machine that is not busy. What happened: ";

  private static final String LOST_EVENT_MESSAGE =
      "\nThe machine was busy (%s), but the store answered a read at once. The event was not late: it is lost.";

  private static final String ELECTION_RULE_ADVICE =
      "whether all store rules pass, and whether the store responds within a quarter of the lease of"
          + " the harness. Then look for calls without an answer below: does one backend affect another,"
          + " as with a shared client? If not, report this failure with its history to Primacy.";

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    if (!isKit(context)) {
      return;
    }
    Pattern selected =
        RuleSelection.withPicks(
            RuleSelection.of(context.getConfigurationParameter("tck.rules").orElse("*")),
            TckRun.pickedRuleIds(context.getRequiredTestClass()));
    ElectionTck kit = (ElectionTck) context.getRequiredTestInstance();
    BackendHarness harness = kit.harness();
    ReportFiles.delete(harness.provider().name(), reportsDirectory(context));
    LoadMeter meter = kit.startMeter(harness.environment());
    printProgress(harness, "Compatibility kit: starting " + harness.provider().name());
    try {
      harness.start();
      TckRun run = new TckRun(harness, meter, selected);
      run.begin();
      context.getStore(STORE).put(TckRun.class, run);
    } catch (Exception | Error e) {
      meter.close();
      try {
        harness.close();
      } catch (Exception alsoFailed) {
        e.addSuppressed(alsoFailed);
      }
      throw e;
    }
  }

  /*
   * Prints to standard output, because builds keep the log off the console: clients log many
   * warnings during faults.
   */
  private static void printProgress(BackendHarness harness, String line) {
    // A simulated run is too fast to need progress output.
    if (!(harness.environment() instanceof VirtualTime)) {
      System.out.println(line);
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    if (!isKit(context) || context.getStore(STORE).get(TckRun.class) == null) {
      return; // The store did not start.
    }
    TckRun run = currentRun(context);
    try {
      run.end();
    } finally {
      try {
        System.out.println(ConsoleReport.verdict(writeReport(context), reportsDirectory(context)));
      } finally {
        run.harness().close();
      }
    }
    run.requireVerdicts();
  }

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    Optional<Rule> rule = context.getTestMethod().map(method -> method.getAnnotation(Rule.class));
    if (rule.isEmpty()) {
      return ConditionEvaluationResult.enabled("not a rule");
    }
    Optional<String> reasonToSkip = currentRun(context).reasonToSkip(rule.get());
    if (reasonToSkip.isPresent()) {
      return ConditionEvaluationResult.disabled(reasonToSkip.get());
    }
    // Waits here rather than in beforeEach, where JUnit would count the wait as test duration.
    try {
      context.getStore(STORE).put(SLOT, currentRun(context).acquireSlot(rule.get()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return ConditionEvaluationResult.disabled("interrupted while waiting for other rules to end");
    }
    return ConditionEvaluationResult.enabled("claimed");
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    currentRun(context).requireTestable(rule(context));
  }

  /*
   * Called after every rule, so that even a run that is killed leaves a report.
   */
  private static TckReport writeReport(ExtensionContext context) throws IOException {
    TckRun run = currentRun(context);
    String version =
        context
            .getConfigurationParameter("tck.store.version")
            .or(() ->
                Optional.ofNullable(
                    run.harness().provider().getClass().getPackage().getImplementationVersion()))
            .orElse("unknown");
    synchronized (run) {
      TckReport report = run.report(version);
      ReportFiles.write(report, reportsDirectory(context));
      return report;
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    // The slot is released first, so that other rules need not wait for the report.
    currentRun(context).releaseSlot(context.getStore(STORE).get(SLOT, Integer.class));
    writeReport(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TckCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return newCluster(context);
  }

  private static TckCluster newCluster(ExtensionContext context) {
    int slot = context.getStore(STORE).get(SLOT, Integer.class);
    TckCluster cluster = currentRun(context).newCluster(rule(context), slot);
    context.getStore(STORE).put(TckCluster.class, cluster);
    return cluster;
  }

  @Override
  public void interceptTestMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> invocationContext,
      ExtensionContext context)
      throws Throwable {
    TckCluster cluster = context.getStore(STORE).get(TckCluster.class, TckCluster.class);
    long startNanos = System.nanoTime();
    long repetitionDeadline = cluster.nanoTime() + REPETITION_WINDOW_NANOS;
    Attempt attempt = cluster.finish(thrownBy(invocation::proceed));
    Leniency leniency = cluster.leniency();
    // A "late" rule gets one attempt, because its fault is injected once, at the start of the run.
    while (!rule(context).late() && cluster.nanoTime() - repetitionDeadline < 0) {
      Optional<String> reason = reasonToRepeat(context, cluster, attempt, leniency.repetitions());
      if (reason.isEmpty()) {
        break;
      }
      LOG.log(Level.INFO, "{0} is repeated, because {1}.", rule(context).value(), reason.get());
      cluster = newCluster(context);
      TckCluster repeated = cluster;
      // JUnit lets an invocation proceed only once, so a repetition calls the method directly.
      attempt =
          cluster.finish(
              thrownBy(() ->
                  ReflectionSupport.invokeMethod(
                      invocationContext.getExecutable(),
                      context.getRequiredTestInstance(),
                      repeated)));
      leniency = leniency.and(Leniency.forRepetition(reason.get())).and(cluster.leniency());
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    Rule rule = rule(context);
    if (!attempt.passed()) {
      AssertionError failure = explainedFailure(context, cluster, attempt);
      String detail = String.valueOf(failure.getMessage());
      currentRun(context).recordResult(rule, Verdict.FAILED, millis, detail, leniency);
      throw failure;
    }
    if (cluster.unsupportedFault().isPresent()) {
      String detail = "the harness cannot inject " + cluster.unsupportedFault().get();
      currentRun(context).recordResult(rule, Verdict.NOT_CLAIMED, millis, detail, leniency);
      throw new TestAbortedException(detail);
    }
    currentRun(context)
        .verifyFaults(rule, context.getStore(STORE).get(SLOT, Integer.class), cluster);
    if (!cluster.inconclusiveReasons().isEmpty()) {
      String detail =
          INCONCLUSIVE_MESSAGE.formatted(
              rule.value(), cluster.inconclusiveReasons().get(0), attempt.load());
      currentRun(context).recordResult(rule, Verdict.INCONCLUSIVE, millis, detail, leniency);
      throw new TestAbortedException(detail); // JUnit reports neither a success nor a failure.
    }
    currentRun(context).recordResult(rule, Verdict.PASSED, millis, /* detail= */ "", leniency);
  }

  /** Returns why the rule gets another attempt, or empty if this attempt decides its verdict. */
  private static Optional<String> reasonToRepeat(
      ExtensionContext context, TckCluster cluster, Attempt attempt, List<String> earlierReasons) {
    if (attempt.passed() && !cluster.inconclusiveReasons().isEmpty()) {
      // An inconclusive attempt is repeated only once.
      return Optional.of(INCONCLUSIVE_REASON).filter(reason -> !earlierReasons.contains(reason));
    }
    if (attempt.failedOnlyByUnsentWrite()) {
      return Optional.of(UNSENT_WRITE_REASON)
          .filter(reason ->
              Collections.frequency(earlierReasons, reason) < MAX_UNSENT_WRITE_REPETITIONS);
    }
    return mayBeCausedByLoad(context, attempt)
        ? Optional.of("the machine was too slow: " + attempt.load())
        : Optional.empty();
  }

  /** Runs an attempt, and returns what it threw, or null. */
  private static @Nullable Throwable thrownBy(Executable attempt) {
    try {
      attempt.execute();
      return null;
    } catch (Throwable e) {
      return e;
    }
  }

  /*
   * Restores the explanation that JUnit drops when it replaces a rule's failure with a timeout.
   */
  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    String id = rule(context).value();
    if (failure instanceof TestAbortedException
        || String.valueOf(failure.getMessage()).startsWith(id)) {
      throw failure;
    }
    String explained =
        Stream.of(failure.getSuppressed())
            .map(Throwable::getMessage)
            .collect(Collectors.joining("\n"));
    throw new AssertionError(id + " failed: " + failure.getMessage() + "\n" + explained, failure);
  }

  @Override
  public void testFailed(ExtensionContext context, Throwable cause) {
    currentRun(context).recordFailureOutsideTest(rule(context), cause);
    printResult(context);
  }

  @Override
  public void testSuccessful(ExtensionContext context) {
    printResult(context);
  }

  @Override
  public void testAborted(ExtensionContext context, Throwable cause) {
    printResult(context);
  }

  private static void printResult(ExtensionContext context) {
    printProgress(
        currentRun(context).harness(), currentRun(context).advanceProgress(rule(context)));
  }

  /*
   * Builds the error for a failed rule. Falls back to a short message if the explanation cannot be
   * written, so that the rule's failure is not hidden.
   */
  private static AssertionError explainedFailure(
      ExtensionContext context, TckCluster cluster, Attempt attempt) {
    Throwable thrown = attempt.thrown();
    try {
      return new AssertionError(explain(context, cluster, attempt), thrown);
    } catch (IOException | IllegalStateException e) {
      AssertionError failure =
          new AssertionError(
              rule(context).value() + " failed: " + String.join("\n", attempt.problems()), thrown);
      failure.addSuppressed(e);
      return failure;
    }
  }

  private static String explain(ExtensionContext context, TckCluster cluster, Attempt attempt)
      throws IOException {
    String id = rule(context).value();
    StringBuilder text = new StringBuilder(id).append(" failed: ");
    Specification.RuleText rule = Specification.rules().get(id);
    boolean mayBeCausedByLoad = mayBeCausedByLoad(context, attempt);
    text.append(mayBeCausedByLoad ? TOO_SLOW_MESSAGE.formatted(attempt.load()) : "")
        .append(attempt.problems().stream().distinct().collect(Collectors.joining("\n")))
        .append(attempt.storeIsResponsive() ? LOST_EVENT_MESSAGE.formatted(attempt.load()) : "");
    if (rule != null) {
      text.append(
          mayBeCausedByLoad ? "\n\nIf it fails there, too, the store breaks the rule." : "\n");
      text.append("\nRequired: ").append(rule.requirement());
      text.append("\nCheck: ").append(rule.check().isEmpty() ? ELECTION_RULE_ADVICE : rule.check());
    }
    String responseTimes = cluster.calls().responseTimeSummary();
    if (!responseTimes.isEmpty()) {
      text.append("\n").append(responseTimes);
    }
    String calls = cluster.calls().text();
    if (!calls.isEmpty()) {
      text.append("\n\nLast calls and faults:\n").append(calls);
    }
    if (!cluster.history().events().isEmpty()) {
      Path folder = Files.createDirectories(reportsDirectory(context));
      String provider = cluster.harness().provider().name();
      Path file = folder.resolve(provider + "-" + id + ".history.jsonl");
      cluster.history().write(file);
      text.append("\n\nLast events:\n").append(cluster.history().lastEvents());
      text.append("Complete history: ").append(file);
    }
    return text.toString();
  }

  /*
   * Returns whether load could explain the failure. Load excuses more in an election rule, which
   * runs whole nodes. The election rules are those without a "Check:" paragraph in the
   * specification.
   */
  private static boolean mayBeCausedByLoad(ExtensionContext context, Attempt attempt) {
    Specification.RuleText rule = Specification.rules().get(rule(context).value());
    return attempt.mayBeCausedByLoad(/* isElectionRule= */ rule != null && rule.check().isEmpty());
  }

  private static Path reportsDirectory(ExtensionContext context) {
    return Path.of(context.getConfigurationParameter("tck.reports").orElse("target/tck"));
  }

  /** Returns false for the kit's nested classes, for which JUnit also calls this extension. */
  private static boolean isKit(ExtensionContext context) {
    return ElectionTck.class.isAssignableFrom(context.getRequiredTestClass());
  }

  private static TckRun currentRun(ExtensionContext context) {
    TckRun run = context.getStore(STORE).get(TckRun.class, TckRun.class);
    if (run == null) {
      throw new IllegalStateException("The kit was not initialized");
    }
    return run;
  }

  private static Rule rule(ExtensionContext context) {
    return context.getRequiredTestMethod().getAnnotation(Rule.class);
  }
}
