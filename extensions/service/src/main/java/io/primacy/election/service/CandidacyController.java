package io.primacy.election.service;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.internal.admin.ManagedElection;
import io.primacy.election.internal.admin.ShardMembers;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Adjusts the candidacy of this node in one election for failed health checks, stuck components,
 * priority boosts (such as for a nearby database) and a lack of work (see {@link WorkRules}). The
 * election applies the adjustment on top of the candidacy that the application chooses.
 *
 * <p>While a health check fails, this node is not eligible, and a leader hands over. The same
 * applies while a component is stuck, because this node could not start its work if it were
 * elected. The candidate attribute {@value #HEALTH_ATTRIBUTE} shows the reason to all nodes. Boosts
 * are added to the priority, within its limits, and listed in {@value #BOOST_ATTRIBUTE}. The
 * candidacy is written to the store only if it changes, so a reason should not contain a value that
 * changes all the time.
 *
 * <p>A node that was withdrawn, even by an operator, becomes a candidate again only through {@link
 * #campaign}. Thread-safe; no method blocks.
 */
final class CandidacyController implements LifecycleListener {

  static final String HEALTH_ATTRIBUTE = ShardMembers.HEALTH;
  static final String BOOST_ATTRIBUTE = "boost";

  private static final int MAX_VALUE_LENGTH = 200;
  private static final int MAX_ATTRIBUTES = 16;

  private final LeaderElection election;

  /** The election's internal interface. Empty if the election is an application's test double. */
  private final Optional<ManagedElection> managed;

  private final AttributeLimitWarning warning;

  // All guarded by this.
  private final Map<String, String> failures = new TreeMap<>();
  // Leaves out stuck components, which are no reason to stop waiting for the work.
  private final Set<String> failedChecks = new HashSet<>();
  private final Map<String, Integer> boosts = new TreeMap<>();
  private Candidacy configured;
  private String workSummary = "";
  private OptionalInt priorityToStayBelow = OptionalInt.empty();
  private boolean campaigning;

  /** Creates the controller. The node becomes a candidate only with {@link #campaign}. */
  CandidacyController(Elections elections, String name, Candidacy configured) {
    this.election = elections.election(name);
    this.managed = Internals.election(elections, name);
    this.warning = new AttributeLimitWarning(elections, "election '" + name + "'");
    this.configured = requireNonNull(configured, "configured");
  }

  /**
   * Becomes a candidate, for the first time or again.
   *
   * @return as {@link LeaderElection#campaign}
   */
  public synchronized CompletionStage<Void> campaign(Contender contender) {
    campaigning = true;
    managed.ifPresent(target -> target.adjust(adjustment()));
    return election.campaign(candidacyToSubmit(), contender);
  }

  /**
   * Keeps this node from leading until {@link #checkPassed}.
   *
   * @param check the name of the check, for example {@code "disk"}; replaces its previous reason
   * @param reason a human-readable text, for example {@code "1 GiB free, 5 GiB required"}
   */
  synchronized void checkFailed(String check, String reason) {
    failedChecks.add(check);
    managed.ifPresent(target -> target.reportHealth(/* healthy= */ false));
    veto(check, reason);
  }

  private synchronized void veto(String source, String reason) {
    failures.put(source, reason);
    update();
  }

  /** Reports that a check passes. */
  synchronized void checkPassed(String check) {
    failedChecks.remove(check);
    managed.ifPresent(target -> target.reportHealth(failedChecks.isEmpty()));
    liftVeto(check);
  }

  private synchronized void liftVeto(String source) {
    failures.remove(source);
    update();
  }

  @Override
  public void changed(String name, LifecycleState before, LifecycleState now) {}

  @Override
  public void stuck(String component, String problem) {
    veto(componentKey(component), problem);
  }

  @Override
  public void freed(String component) {
    liftVeto(componentKey(component));
  }

  /* The space ensures that this name cannot clash with a health check's. */
  private static String componentKey(String name) {
    return "component " + name;
  }

  /** Sets what a source adds to the priority; 0 removes it. */
  synchronized void boost(String source, int amount) {
    if (amount == 0) {
      boosts.remove(source);
    } else {
      boosts.put(source, amount);
    }
    update();
  }

  /** See {@link ManagedElection#excuseFailures}. */
  void excuseFailures() {
    managed.ifPresent(ManagedElection::excuseFailures);
  }

  /** Sets the {@linkplain WorkRules#summary summary} of this node's work. */
  synchronized void publishWork(String summary) {
    workSummary = summary;
    update();
  }

  /**
   * Keeps this node's priority below the given one, so that candidates with work rank above a node
   * without any. An empty value restores the normal priority.
   */
  synchronized void keepPriorityBelow(OptionalInt priority) {
    if (!priority.equals(priorityToStayBelow)) {
      priorityToStayBelow = priority;
      update();
    }
  }

  /** Replaces the configured candidacy. */
  synchronized void configure(Candidacy candidacy) {
    configured = requireNonNull(candidacy, "candidacy");
    if (campaigning) {
      election.change(candidacyToSubmit());
    }
  }

  /** Returns the configured candidacy with the adjustment applied. */
  synchronized Candidacy candidacy() {
    return adjustment().apply(configured);
  }

  /*
   * A real election applies the adjustment itself. An application's test double cannot, so it gets
   * a candidacy that is already adjusted.
   */
  private Candidacy candidacyToSubmit() {
    return managed.isPresent() ? configured : candidacy();
  }

  private Adjustment adjustment() {
    return new Adjustment(
        joined(failures, (name, reason) -> name + ": " + reason),
        joined(boosts, (name, amount) -> name + (amount < 0 ? "" : "+") + amount),
        boosts.values().stream().mapToLong(amount -> amount).sum(),
        workSummary,
        priorityToStayBelow,
        warning);
  }

  /** Returns an adjustment that publishes these failed checks, but does not change eligibility. */
  static UnaryOperator<Candidacy> healthAttributeAdjustment(
      Map<String, String> failures, AttributeLimitWarning warning) {
    String text = joined(failures, (name, reason) -> name + ": " + reason);
    return chosen -> {
      Map<String, String> attributes = new TreeMap<>(chosen.attributes());
      putIfRoom(attributes, HEALTH_ATTRIBUTE, text, warning);
      return chosen.withAttributes(attributes);
    };
  }

  /**
   * The changes to apply to the application's candidacy.
   *
   * @param vetoes describes the failed checks; if not empty, the node is ineligible
   * @param boosts describes the priority boosts
   * @param boost the sum of those boosts
   */
  private record Adjustment(
      String vetoes,
      String boosts,
      long boost,
      String workSummary,
      OptionalInt priorityToStayBelow,
      AttributeLimitWarning warning)
      implements UnaryOperator<Candidacy> {

    @Override
    public Candidacy apply(Candidacy chosen) {
      Map<String, String> attributes = new TreeMap<>(chosen.attributes());
      putIfRoom(attributes, HEALTH_ATTRIBUTE, vetoes, warning);
      putIfRoom(attributes, BOOST_ATTRIBUTE, boosts, warning);
      putIfRoom(attributes, WorkRules.ATTRIBUTE, workSummary, warning);
      int priority = Math.clamp(chosen.priority() + boost, Candidacy.LOWEST, Candidacy.HIGHEST);
      if (priorityToStayBelow.isPresent()) {
        priority = WorkRules.lowered(priority, priorityToStayBelow.getAsInt());
      }
      return new Candidacy(
          priority, chosen.eligible() && vetoes.isEmpty(), attributes, chosen.failback());
    }
  }

  private void update() {
    if (campaigning) {
      // The result is not awaited: it shows in the election's views. An unchanged candidacy causes
      // no write.
      managed.ifPresentOrElse(
          target -> target.adjust(adjustment()), () -> election.change(candidacy()));
    }
  }

  private static <T> String joined(Map<String, T> parts, BiFunction<String, T, String> text) {
    return parts.entrySet().stream()
        .map(part -> text.apply(part.getKey(), part.getValue()))
        .collect(Collectors.joining("; "));
  }

  private static void putIfRoom(
      Map<String, String> attributes, String key, String value, AttributeLimitWarning warning) {
    if (value.isEmpty()) {
      return;
    }
    if (attributes.size() < MAX_ATTRIBUTES || attributes.containsKey(key)) {
      attributes.put(key, truncate(value));
    } else {
      warning.warnOnce(key, MAX_ATTRIBUTES);
    }
  }

  /*
   * Fits the value on one line within the record's length limit, without splitting a surrogate
   * pair.
   */
  private static String truncate(String value) {
    String line = sanitize(value);
    if (line.length() <= MAX_VALUE_LENGTH) {
      return line;
    }
    int end = MAX_VALUE_LENGTH - 1;
    return line.substring(0, Character.isHighSurrogate(line.charAt(end - 1)) ? end - 1 : end) + "…";
  }

  private static String sanitize(String value) {
    StringBuilder line = new StringBuilder(value.length());
    value
        .codePoints()
        .map(c -> Character.isISOControl(c) ? ' ' : c)
        .map(c -> Character.getType(c) == Character.SURROGATE ? '?' : c)
        .forEach(line::appendCodePoint);
    return line.toString();
  }
}
