package io.primacy.election.core.record;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.ConfigurationException;
import io.primacy.election.internal.admin.ElectionDetails.CoolDown;
import io.primacy.election.internal.admin.WorkState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The lines of an election record that inform operators. No claim depends on them, so a line that
 * cannot be parsed is ignored.
 *
 * <pre>
 * work token=17 state=active
 * work token=17 state=stopping held-up-by=journal
 * cool-down node=n1 incarnation=4 cause=step-down until=1766383200000
 * policy token=17 hold-off=30000ms moves-per-hour=2
 * finished token=17
 * on-demand token=17
 * retired token=17 by=alice reason=replaced
 * used token=0
 * unused token=17
 * </pre>
 *
 * <p>A line can outlive what it describes. So each line names the token or the session that it
 * describes, and does not apply to any other. {@link FailureNotes} has further lines.
 */
public record Notes(List<Line> lines) {

  public static final Notes NONE = new Notes(List.of());

  private static final String WORK = "work";
  private static final String HELD_UP_BY = "held-up-by";
  private static final String COOL_DOWN = "cool-down";
  private static final String ON_DEMAND = "on-demand";
  private static final String FINISHED = "finished";
  private static final String RETIRED = "retired";
  private static final String USED = "used";
  private static final String UNUSED = "unused";
  private static final String POLICY = "policy";
  private static final String TOKEN = "token";
  private static final String FAILURE = "failure";

  static final Set<String> WORDS =
      Set.of(
          WORK,
          COOL_DOWN,
          FINISHED,
          ON_DEMAND,
          RETIRED,
          USED,
          UNUSED,
          POLICY,
          FailureNotes.FAILURE,
          FailureNotes.FAILED);

  public Notes {
    lines = List.copyOf(lines);
  }

  public Optional<WorkState> work(long epoch) {
    return find(WORK, epoch)
        .flatMap(line ->
            Stream.of(WorkState.values())
                .filter(state -> hasValue(line, "state", RecordFormat.word(state)))
                .findFirst());
  }

  public Notes withWork(long epoch, Optional<WorkState> work) {
    return work.isPresent() && work.equals(work(epoch))
        ? this
        : replace(
            WORK, work.map(state -> line(WORK, TOKEN, epoch, "state", RecordFormat.word(state))));
  }

  /** Returns the work that has outlasted this epoch's leadership, and holds up the handover. */
  Optional<String> heldUpBy(long epoch) {
    return find(WORK, epoch).map(line -> line.values().get(HELD_UP_BY));
  }

  /** Changes the note about the work, if there is one. */
  public Notes withHeldUpBy(long epoch, Optional<String> work) {
    Optional<Line> present = find(WORK, epoch);
    if (present.isEmpty() || work.equals(heldUpBy(epoch))) {
      return this;
    }
    Map<String, String> values = new LinkedHashMap<>(present.get().values());
    values.compute(HELD_UP_BY, (_, _) -> work.orElse(null));
    return replace(WORK, Optional.of(new Line(WORK, values)));
  }

  /** Returns the failback setting of this epoch's leader, if it has published it. */
  public Optional<Failback> policy(long epoch) {
    return find(POLICY, epoch).flatMap(Notes::decodePolicy);
  }

  public Notes withPolicy(long epoch, Optional<Failback> policy) {
    Optional<Line> wanted =
        policy.map(failback ->
            line(
                POLICY,
                TOKEN,
                epoch,
                "hold-off",
                failback.holdOff().toMillis() + Line.MILLIS_SUFFIX,
                "moves-per-hour",
                failback.movesPerHour()));
    return wanted.filter(lines::contains).isPresent() ? this : replace(POLICY, wanted);
  }

  private static Optional<Failback> decodePolicy(Line line) {
    LineReader values = new LineReader(line);
    try {
      return Optional.of(
          new Failback(
              Duration.ofMillis(values.millis("hold-off", 0, Line.MAX_MILLIS)),
              (int) Math.min(Failback.MOST_MOVES, values.count("moves-per-hour"))));
    } catch (UnreadableRecordException | ConfigurationException _) {
      return Optional.empty();
    }
  }

  /**
   * Returns the epoch of a one-off run that succeeded while a command was waiting for it. The
   * record may already have a later epoch.
   */
  public OptionalLong finishedEpoch() {
    return lines.stream()
        .filter(line -> line.word().equals(FINISHED))
        .map(line -> line.values().getOrDefault(TOKEN, ""))
        .filter(token -> token.matches("[0-9]{1,18}"))
        .mapToLong(Long::parseLong)
        .findFirst();
  }

  public Notes withFinished(long epoch) {
    return withFlag(FINISHED, epoch, /* set= */ true);
  }

  /**
   * Returns whether the election's candidates leave after one run, so that having no leader is
   * normal.
   */
  public boolean isOnDemand(long epoch) {
    return find(ON_DEMAND, epoch).isPresent();
  }

  public Notes withOnDemand(long epoch, boolean set) {
    return withFlag(ON_DEMAND, epoch, set);
  }

  /**
   * Returns whether the election has ever had a candidate. An epoch above 0 normally means yes. Two
   * flags record the exceptions: candidates that left before anyone led, and an epoch that only a
   * recovery has raised.
   */
  boolean isUsed(long epoch) {
    return epoch == 0 ? find(USED, 0).isPresent() : find(UNUSED, epoch).isEmpty();
  }

  /**
   * Updates the flags so that {@link #isUsed} stays true. Call this when writing a record that has
   * a candidate, or has just lost its last one.
   */
  public Notes withUse(long epoch, boolean hasCandidates) {
    return withFlag(USED, 0, epoch == 0 && !hasCandidates)
        .withFlag(UNUSED, epoch, /* set= */ false);
  }

  /**
   * Carries the on-demand, retired and unused notes over to the epoch that a recovery sets. They
   * remain true, because nobody has led in between.
   */
  Notes recovered(long epoch, long newEpoch, boolean used) {
    return withWork(epoch, Optional.empty())
        .withOnDemand(newEpoch, isOnDemand(epoch))
        .withRetirement(newEpoch, retiredBy(epoch))
        .withFlag(UNUSED, newEpoch, !used);
  }

  public Optional<Actor> retiredBy(long epoch) {
    return find(RETIRED, epoch).flatMap(Notes::actor);
  }

  public Notes withRetirement(long epoch, Optional<Actor> by) {
    return replace(RETIRED, by.map(actor -> withActor(line(RETIRED, TOKEN, epoch), actor)));
  }

  /**
   * Returns a session's cool-down: a period after a step-down or failure in which it does not lead.
   */
  public Optional<CoolDown> coolDown(String node, long incarnation) {
    return findCoolDown(node, incarnation).flatMap(Notes::decodeCoolDown);
  }

  public Notes withCoolDown(String node, long incarnation, Optional<CoolDown> wanted) {
    if (wanted.equals(coolDown(node, incarnation))) {
      return this;
    }
    return replace(
        line -> isCoolDown(line, node, incarnation),
        wanted.map(coolDown ->
            line(
                COOL_DOWN,
                "node",
                node,
                "incarnation",
                incarnation,
                "cause",
                coolDown.afterFailure() ? FAILURE : "step-down",
                "until",
                coolDown.until())));
  }

  /** Returns the operator who has asked the node to end its cool-down. */
  public Optional<Actor> coolDownEndedBy(String node, long incarnation) {
    return findCoolDown(node, incarnation).flatMap(Notes::actor);
  }

  /**
   * Adds the operator to a node's cool-down and failure lines. This asks the node to end its
   * cool-down, and to forget that its work has failed.
   */
  public Notes withCoolDownEnded(String node, Actor by) {
    return new Notes(
        lines.stream()
            .map(line ->
                Set.of(COOL_DOWN, FailureNotes.FAILURE).contains(line.word())
                        && hasValue(line, "node", node)
                    ? withActor(line, by)
                    : line)
            .toList());
  }

  /**
   * Drops all cool-downs except those of the given sessions.
   *
   * @param incarnations the incarnation of each session to keep, by node name
   */
  public Notes withCoolDownsOnlyOf(Map<String, Long> incarnations) {
    return replace(
        line ->
            line.word().equals(COOL_DOWN)
                && !hasValue(
                    line,
                    "incarnation",
                    incarnations.getOrDefault(line.values().getOrDefault("node", ""), -1L)),
        Optional.empty());
  }

  private Optional<Line> findCoolDown(String node, long incarnation) {
    return lines.stream().filter(line -> isCoolDown(line, node, incarnation)).findFirst();
  }

  private static boolean isCoolDown(Line line, String node, long incarnation) {
    return line.word().equals(COOL_DOWN)
        && hasValue(line, "node", node)
        && hasValue(line, "incarnation", incarnation);
  }

  private static Optional<CoolDown> decodeCoolDown(Line line) {
    try {
      return Optional.of(
          new CoolDown(hasValue(line, "cause", FAILURE), new LineReader(line).number("until")));
    } catch (UnreadableRecordException _) {
      return Optional.empty();
    }
  }

  static Optional<Actor> actor(Line line) {
    LineReader values = new LineReader(line);
    try {
      return values.has("by")
          ? Optional.of(new Actor(values.get("by"), values.get("reason")))
          : Optional.empty();
    } catch (UnreadableRecordException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private Optional<Line> find(String word, long epoch) {
    return lines.stream()
        .filter(line -> line.word().equals(word) && hasValue(line, TOKEN, epoch))
        .findFirst();
  }

  private Notes withFlag(String word, long epoch, boolean set) {
    return set && find(word, epoch).isPresent()
        ? this
        : replace(word, set ? Optional.of(line(word, TOKEN, epoch)) : Optional.empty());
  }

  Notes replace(String word, Optional<Line> added) {
    return replace(line -> line.word().equals(word), added);
  }

  private Notes replace(Predicate<Line> removed, Optional<Line> added) {
    List<Line> changed = new ArrayList<>(lines);
    changed.removeIf(removed);
    added.ifPresent(changed::add);
    return changed.equals(lines) ? this : new Notes(changed);
  }

  static boolean hasValue(Line line, String key, Object value) {
    return value.toString().equals(line.values().get(key));
  }

  private static Line withActor(Line line, Actor by) {
    Map<String, String> values = new LinkedHashMap<>(line.values());
    values.put("by", by.name());
    values.put("reason", by.reason());
    return new Line(line.word(), values);
  }

  static Line line(String word, Object... keysAndValues) {
    Map<String, String> values = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      values.put(keysAndValues[i].toString(), keysAndValues[i + 1].toString());
    }
    return new Line(word, values);
  }
}
