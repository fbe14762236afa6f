package io.primacy.election.core.record;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy.Failback;
import io.primacy.election.Directives;
import io.primacy.election.Directives.Directive;
import io.primacy.election.ElectionException;
import io.primacy.election.ElectionView.Cleared;
import io.primacy.election.HandoverOutcome;
import io.primacy.election.internal.admin.WorkState;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The record of an election, as stored. Immutable.
 *
 * @param epoch the fencing token of the last leadership; 0 before the first
 * @param recreationWaitMillis 0, or how long candidates wait because the record was deleted or
 *     replaced by an old copy: an earlier leader needs this time to notice
 * @param holder the leader, if there is one
 * @param candidates the candidates in no particular order; at most one for each node
 * @param directives what operators have decided
 * @param cleared the most recently cleared directives, oldest first
 * @param request a pending request to the leader
 * @param answers the outcomes of the most recent requests, oldest first
 * @param failbacks when leaders handed over to a candidate with a higher rank without a request,
 *     oldest first, in wall clock time
 * @param transitions the last changes of leader, oldest first
 * @param notes information for operators
 * @param unknown what a newer release wrote, which is preserved
 */
public record ElectionRecord(
    long epoch,
    long recreationWaitMillis,
    Optional<Holder> holder,
    List<Candidate> candidates,
    Directives directives,
    List<Cleared> cleared,
    Optional<HandoverRequest> request,
    List<Answer> answers,
    List<Long> failbacks,
    List<Transition> transitions,
    Notes notes,
    UnknownContent unknown) {

  static final int MAX_TRANSITIONS = 10;
  public static final int MAX_CLEARED = 5;

  /** A few are enough, because the operator who made a request reads the answer soon. */
  static final int MAX_ANSWERS = 4;

  /**
   * Space reserved for the next leader and the transitions, assuming the longest possible names.
   */
  private static final int RESERVED_BYTES = 4 * 1024;

  /** The bytes that a claim adds to a record, assuming names of typical length. */
  private static final int CLAIM_BYTES = 1024;

  private static final int USABLE_BYTES = StoredRecord.MAX_BYTES - RESERVED_BYTES;

  public static final RecordFormat<ElectionRecord> FORMAT =
      new RecordFormat<>(ElectionRecord::encode, ElectionRecord::decode, ElectionRecord::isBlocked);

  public static final ElectionRecord EMPTY =
      new ElectionRecord(
          0,
          0,
          Optional.empty(),
          List.of(),
          Directives.NONE,
          List.of(),
          Optional.empty(),
          List.of(),
          List.of(),
          List.of(),
          Notes.NONE,
          UnknownContent.NONE);

  public ElectionRecord {
    candidates = List.copyOf(candidates);
    cleared = List.copyOf(cleared);
    answers = List.copyOf(answers);
    failbacks = List.copyOf(failbacks);
    transitions = List.copyOf(transitions);
  }

  /**
   * The node that the record names as leader. It may not have begun to lead yet, or may already
   * have stopped.
   *
   * @param leaseMillis its lease, in case its session record cannot be found
   * @param confirmed whether the node has confirmed that it leads; false after a transfer to it
   */
  public record Holder(String node, long incarnation, long leaseMillis, boolean confirmed) {

    public Holder(String node, long incarnation, long leaseMillis) {
      this(node, incarnation, leaseMillis, /* confirmed= */ true);
    }
  }

  /**
   * A candidate.
   *
   * @param arrival rises with each candidate that joins; among equal candidates, the earliest leads
   * @param attributes what the node publishes about itself
   */
  public record Candidate(
      String node,
      long incarnation,
      long leaseMillis,
      int priority,
      boolean eligible,
      long arrival,
      Map<String, String> attributes) {

    public Candidate {
      attributes = Map.copyOf(attributes);
    }

    public Candidate withArrival(long newArrival) {
      return new Candidate(
          node, incarnation, leaseMillis, priority, eligible, newArrival, attributes);
    }
  }

  /**
   * The answer to a request.
   *
   * @param outcome the name of a {@link HandoverOutcome}; newer releases may have others
   */
  public record Answer(String id, String outcome) {

    public Answer(String id, HandoverOutcome outcome) {
      this(id, outcome.name());
    }

    /** Returns the outcome, or empty if only a newer release knows it. */
    public Optional<HandoverOutcome> knownOutcome() {
      return Arrays.stream(HandoverOutcome.values())
          .filter(each -> each.name().equals(outcome))
          .findFirst();
    }
  }

  /**
   * A change of leader, for the history.
   *
   * @param token the token of the new leadership or, if there is no new leader, of the leadership
   *     that ended
   * @param node the new leader, if there is one
   * @param from the previous leader, if there was one
   */
  public record Transition(long token, Optional<String> node, Optional<String> from, Cause cause) {}

  /**
   * Why a leader changed.
   *
   * @param word one of the constants below, or a word from a newer release
   * @param by the operator who requested it, if there is one
   * @param gapMillis the time without a leader before this write, as the writer measured it: since
   *     the end of its own work, or since the last renewal or the release that it has seen
   * @param wallMillis the time of the change, on the writer's wall clock
   */
  public record Cause(String word, Optional<Actor> by, OptionalLong gapMillis, long wallMillis) {

    public static final String CLAIM = "claim";
    public static final String RELEASE = "release";
    public static final String TRANSFER = "transfer";
    public static final String HANDOVER = "handover";
    public static final String STEP_DOWN = "step-down";
    public static final String WITHDRAW = "withdraw";
    public static final String DRAIN = "drain";
    public static final String FAILBACK = "failback";
    public static final String REPAIR = "repair";
    public static final String RECOVERY = "recovery";

    public Cause(String word, Optional<Actor> by, long wallMillis) {
      this(word, by, OptionalLong.empty(), wallMillis);
    }

    /**
     * Returns whether the former leader stopped by failback or on request, although it could have
     * gone on.
     */
    public boolean isPlanned() {
      return word.equals(FAILBACK) || answersRequest();
    }

    /** Returns whether an operator requested this change, so that the record contains an answer. */
    public boolean answersRequest() {
      return by.isPresent() && Set.of(HANDOVER, STEP_DOWN, WITHDRAW).contains(word);
    }
  }

  public boolean namesAsLeader(String node, long incarnation) {
    return holder
        .filter(found -> found.node().equals(node) && found.incarnation() == incarnation)
        .isPresent();
  }

  public Optional<Candidate> candidate(String node) {
    for (Candidate each : candidates) {
      if (each.node().equals(node)) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the candidates in order of succession: by rank, which reflects priorities and an
   * operator's preference, and then by arrival.
   */
  public List<Candidate> inPrecedence() {
    return candidates.size() < 2
        ? candidates
        : candidates.stream()
            .sorted(
                Comparator.comparingInt(this::rank)
                    .reversed()
                    .thenComparingLong(Candidate::arrival)
                    .thenComparing(Candidate::node))
            .toList();
  }

  /** Returns whether a candidate has a higher rank than another, regardless of their arrival. */
  public boolean outranks(Candidate one, Candidate other) {
    return rank(one) > rank(other);
  }

  private int rank(Candidate candidate) {
    return directives.rank(candidate.node(), candidate.priority());
  }

  /** Returns whether the candidate is eligible and not drained by an operator. */
  public boolean mayLead(Candidate candidate) {
    return candidate.eligible() && !directives.isDrained(candidate.node());
  }

  /**
   * Adds or replaces a candidate. If the incarnation is unchanged, the candidate keeps its place in
   * the arrival order.
   */
  public ElectionRecord withCandidate(Candidate candidate) {
    long last = candidates.stream().mapToLong(Candidate::arrival).max().orElse(0);
    long arrival =
        candidate(candidate.node())
            .filter(old -> old.incarnation() == candidate.incarnation())
            .map(Candidate::arrival)
            // If the counter is exhausted, node names break the tie.
            .orElse(Math.min(Line.MAX_COUNT, 1 + last));
    List<Candidate> changed = new ArrayList<>(candidates);
    changed.removeIf(other -> other.node().equals(candidate.node()));
    changed.add(candidate.withArrival(arrival));
    return with(draft -> draft.candidates = changed);
  }

  public ElectionRecord withoutCandidates(Predicate<Candidate> leaving) {
    return with(draft -> draft.candidates = candidates.stream().filter(leaving.negate()).toList());
  }

  public ElectionRecord withoutCandidate(String node) {
    return withoutCandidates(each -> each.node().equals(node));
  }

  /** Returns the current leader, or the last one if there is none now. */
  public Optional<String> lastLeader() {
    return holder
        .map(Holder::node)
        .or(() -> lastTransition().flatMap(last -> last.node().or(last::from)));
  }

  /** Returns when the last leader left without a successor, on its wall clock. */
  public OptionalLong leaderlessSince() {
    return lastTransition()
        .filter(last -> last.node().isEmpty())
        .map(last -> OptionalLong.of(last.cause().wallMillis()))
        .orElse(OptionalLong.empty());
  }

  public Optional<Transition> lastTransition() {
    return transitions.isEmpty() ? Optional.empty() : Optional.of(transitions.getLast());
  }

  /** Returns a copy in which a candidate has claimed the election for itself. */
  public ElectionRecord claimedBy(Candidate leader, long newEpoch, Cause cause) {
    return with(draft -> {
      draft.answerOnLeaderChange(HandoverOutcome.OVERTAKEN);
      draft.setLeader(leader, newEpoch, cause, /* confirmed= */ true);
    });
  }

  /** Returns a copy with a new leader, which still has to confirm that it leads. */
  public ElectionRecord transferredTo(
      Candidate leader, long newEpoch, Cause cause, HandoverOutcome answer) {
    return with(draft -> {
      draft.answerOnLeaderChange(answer);
      draft.setLeader(leader, newEpoch, cause, /* confirmed= */ false);
      if (cause.word().equals(Cause.FAILBACK)) {
        draft.failbacks = appendBounded(failbacks, cause.wallMillis(), Failback.MOST_MOVES);
      }
    });
  }

  /** Returns a copy in which the leader has confirmed that it leads. */
  public ElectionRecord confirmed() {
    return with(draft ->
        draft.holder =
            holder.map(h ->
                new Holder(h.node(), h.incarnation(), h.leaseMillis(), /* confirmed= */ true)));
  }

  /** Returns a copy without a leader. */
  public ElectionRecord released(Cause cause) {
    return with(draft -> {
      draft.answerOnLeaderChange(HandoverOutcome.OVERTAKEN);
      draft.holder = Optional.empty();
      draft.addTransition(new Transition(epoch, Optional.empty(), leaderName(), cause));
    });
  }

  /**
   * Returns whether another record has a later epoch. An implausibly high epoch is ignored, because
   * no node can have written it, and a repair must be able to lower it.
   */
  public boolean isBehind(ElectionRecord other) {
    return epoch < other.epoch && other.epoch <= Line.MAX_COUNT / 2;
  }

  /**
   * Returns the record to write after this old copy has overwritten {@code later}. The result keeps
   * the content, which somebody has restored on purpose, but has no leader and takes the later
   * epoch.
   */
  public ElectionRecord caughtUpWith(ElectionRecord later, long localLeaseMillis) {
    return recreated(later.longestLease(localLeaseMillis)).with(draft -> draft.epoch = later.epoch);
  }

  /**
   * Returns the record to write in a recovery: it has no leader, and an epoch above all lost
   * epochs.
   */
  public ElectionRecord recovered(long newEpoch, long wallMillis) {
    return released(new Cause(Cause.RECOVERY, Optional.empty(), wallMillis))
        .with(draft -> draft.epoch = newEpoch)
        .withNotes(notes.recovered(epoch, newEpoch, isUsed()));
  }

  /** Returns the longest lease of any process in this record, but at least {@code minMillis}. */
  public long longestLease(long minMillis) {
    return Stream.concat(
            candidates.stream().map(Candidate::leaseMillis),
            holder.stream().map(Holder::leaseMillis))
        .reduce(Math.max(minMillis, recreationWaitMillis), Math::max);
  }

  /**
   * Returns the record to write after this one was deleted. It has no leader, and makes candidates
   * wait until any earlier leader has noticed the deletion.
   */
  public ElectionRecord recreated(long localLeaseMillis) {
    long longest = longestLease(localLeaseMillis);
    ElectionRecord copy =
        with(draft -> {
          draft.answerOnLeaderChange(HandoverOutcome.OVERTAKEN);
          draft.holder = Optional.empty();
          draft.recreationWaitMillis = longest;
          // No node writes an exhausted epoch, so the value comes from another program and can
          // be reset.
          if (hasNoNextToken()) {
            draft.epoch = 0;
          }
        });
    // Unknown content that leaves no room for a leader cannot come from a node either, so it is
    // dropped.
    return copy.isBlocked() ? copy.with(draft -> draft.unknown = UnknownContent.NONE) : copy;
  }

  public ElectionRecord withDirective(Directive directive) {
    return directives.all().contains(directive)
        ? this
        : with(draft -> draft.directives = directives.with(directive));
  }

  /**
   * Clears a directive and records who cleared it. Returns this record if there is no such
   * directive.
   */
  public ElectionRecord withoutDirective(Cleared note) {
    Directives rest = directives.without(note.kind(), note.node());
    return rest.equals(directives)
        ? this
        : with(draft -> {
          draft.directives = rest;
          draft.cleared = appendBounded(cleared, note, MAX_CLEARED);
        });
  }

  public ElectionRecord withNotes(Notes changed) {
    return changed.equals(notes) ? this : with(draft -> draft.notes = changed);
  }

  /** Returns what the leader has published about its work. */
  public Optional<WorkState> work() {
    return holder.flatMap(leader -> notes.work(epoch));
  }

  /** Returns the work of the recorded leader that holds up a handover. */
  public Optional<String> heldUpBy() {
    return holder.flatMap(_ -> notes.heldUpBy(epoch));
  }

  /**
   * Returns a copy that is marked as retired (no longer in use). The candidates are dropped, so
   * that any node that joins cancels the retirement, whatever its release. The holder stays,
   * because only its session can prove that it is gone.
   */
  public ElectionRecord retired(Actor by) {
    return withoutCandidates(_ -> true).withNotes(notes.withRetirement(epoch, Optional.of(by)));
  }

  /** Returns whether the election has ever had a candidate. */
  public boolean isUsed() {
    return !candidates.isEmpty() || notes.isUsed(epoch);
  }

  public Optional<Actor> retiredBy() {
    return candidates.isEmpty() ? notes.retiredBy(epoch) : Optional.empty();
  }

  public ElectionRecord withRequest(HandoverRequest newRequest) {
    return with(draft -> draft.request = Optional.of(newRequest));
  }

  /** Returns a copy with an answer to the pending request, if there is one. */
  public ElectionRecord answered(HandoverOutcome outcome) {
    return request.isEmpty() ? this : with(draft -> draft.answer(outcome));
  }

  public Optional<Answer> answerTo(String id) {
    return answers.stream().filter(answer -> answer.id().equals(id)).findFirst();
  }

  /**
   * Returns whether this record may be written over the current one. A record that is nearly full
   * accepts no growth, so that there is always room for the next leader.
   */
  public boolean mayReplace(Optional<ElectionRecord> current) {
    if (epoch >= Line.MAX_COUNT) {
      return false;
    }
    int length = encode().length;
    if (length <= USABLE_BYTES) {
      return true;
    }
    boolean sameLeader =
        current.filter(stored -> stored.epoch == epoch && stored.holder.equals(holder)).isPresent();
    boolean grows = length > current.map(stored -> stored.encode().length).orElse(0);
    return length <= StoredRecord.MAX_BYTES && !(sameLeader && grows);
  }

  /**
   * Makes room for a claim by dropping candidates that come last in the order of succession. This
   * may drop a live candidate, which joins again once the leader has removed the dead ones.
   */
  public ElectionRecord withRoomForLeader(ElectionRecord before) {
    String leader = holder.orElseThrow().node();
    // A leader that was not yet a candidate must not use the space that is reserved for later
    // leaders.
    int maxBytes = before.candidate(leader).isPresent() ? StoredRecord.MAX_BYTES : USABLE_BYTES;
    List<Candidate> succession = inPrecedence();
    ElectionRecord fitting = this;
    for (int last = succession.size() - 1; last >= 0; last--) {
      String node = succession.get(last).node();
      if (!node.equals(leader)) {
        if (fitting.encode().length <= maxBytes) {
          break;
        }
        fitting = fitting.withoutCandidate(node);
      }
    }
    return fitting;
  }

  /** Returns a message that says why {@link #mayReplace} rejects this record, and what to do. */
  public String refusalMessage(String key) {
    return epoch >= Line.MAX_COUNT
        ? "The record " + key + " has the largest possible token, so no leader can follow."
        : "The record "
            + key
            + " is full: with this change it would exceed "
            + USABLE_BYTES
            + " bytes. Let other candidates withdraw, or configure fewer attributes.";
  }

  /**
   * Returns whether the record has no token or no room for the next leader, and neither a command
   * nor a departing candidate can change that. Nodes never write such a record.
   */
  boolean isBlocked() {
    ElectionRecord permanent =
        with(draft -> {
          draft.candidates = holder.isPresent() ? List.of() : candidates;
          draft.holder = Optional.empty();
          draft.directives = Directives.NONE;
          draft.cleared = List.of();
          draft.request = Optional.empty();
          draft.transitions = List.of();
        });
    return hasNoNextToken() || permanent.encode().length > StoredRecord.MAX_BYTES - CLAIM_BYTES;
  }

  private boolean hasNoNextToken() {
    return epoch >= Line.MAX_COUNT - 1;
  }

  /**
   * Applies a change and returns the record to write, or empty if the change has no effect. If the
   * record is nearly full, the list of cleared directives is dropped to make room.
   */
  public static Optional<ElectionRecord> applyChange(
      RecordKey key, Optional<ElectionRecord> current, UnaryOperator<ElectionRecord> change) {
    ElectionRecord before = current.orElse(EMPTY);
    ElectionRecord after = change.apply(before);
    if (Objects.equals(after, before)) { // Usually the same object.
      return Optional.empty();
    }
    Optional<ElectionRecord> fitting =
        Stream.of(after, after.with(draft -> draft.cleared = List.of()))
            .filter(content -> content.mayReplace(current))
            .findFirst();
    if (fitting.isEmpty()) {
      throw new ElectionException(after.refusalMessage(key.toString()));
    }
    return fitting;
  }

  public byte[] encode() {
    return ElectionText.encode(this);
  }

  public static ElectionRecord decode(byte[] bytes) throws UnreadableRecordException {
    return ElectionText.decode(bytes);
  }

  private Optional<String> leaderName() {
    return holder.map(Holder::node);
  }

  private static <T> List<T> appendBounded(List<T> all, T added, int maxSize) {
    List<T> changed = new ArrayList<>(all);
    changed.add(added);
    return changed.subList(Math.max(0, changed.size() - maxSize), changed.size());
  }

  /** Returns a changed copy of this record. */
  public ElectionRecord with(Consumer<Draft> change) {
    Draft draft = new Draft(this);
    change.accept(draft);
    return draft.toRecord();
  }

  /** A mutable copy of a record, for {@link ElectionRecord#with}. */
  public static final class Draft {

    public long epoch;
    public long recreationWaitMillis;
    public Optional<Holder> holder;
    public List<Candidate> candidates;
    public Directives directives;
    List<Cleared> cleared;
    Optional<HandoverRequest> request;
    List<Answer> answers;
    List<Long> failbacks;
    public List<Transition> transitions;
    Notes notes;
    private UnknownContent unknown;

    private Draft(ElectionRecord from) {
      epoch = from.epoch;
      recreationWaitMillis = from.recreationWaitMillis;
      holder = from.holder;
      candidates = from.candidates;
      directives = from.directives;
      cleared = from.cleared;
      request = from.request;
      answers = from.answers;
      failbacks = from.failbacks;
      transitions = from.transitions;
      notes = from.notes;
      unknown = from.unknown;
    }

    private ElectionRecord toRecord() {
      return new ElectionRecord(
          epoch,
          recreationWaitMillis,
          holder,
          candidates,
          directives,
          cleared,
          request,
          answers,
          failbacks,
          transitions,
          notes,
          unknown);
    }

    private void answer(HandoverOutcome outcome) {
      request.ifPresent(pending ->
          answers = appendBounded(answers, new Answer(pending.id(), outcome), MAX_ANSWERS));
      request = Optional.empty();
    }

    /**
     * Answers the pending request when the leader changes. If the outgoing leader was the target of
     * a requested handover and never confirmed, also corrects that request's answer to a failure.
     */
    private void answerOnLeaderChange(HandoverOutcome outcome) {
      int last = answers.size() - 1;
      boolean unconfirmed =
          holder.filter(leader -> !leader.confirmed()).isPresent()
              && !transitions.isEmpty()
              && transitions.getLast().cause().answersRequest();
      if (unconfirmed
          && last >= 0
          && answers.get(last).knownOutcome().filter(HandoverOutcome::isDone).isPresent()) {
        List<Answer> corrected = new ArrayList<>(answers);
        corrected.set(
            last, new Answer(answers.get(last).id(), HandoverOutcome.TARGET_DID_NOT_CONFIRM));
        answers = corrected;
      }
      answer(outcome);
    }

    private void setLeader(Candidate leader, long newEpoch, Cause cause, boolean confirmed) {
      addTransition(
          new Transition(newEpoch, Optional.of(leader.node()), holder.map(Holder::node), cause));
      epoch = newEpoch;
      recreationWaitMillis = 0;
      holder =
          Optional.of(
              new Holder(leader.node(), leader.incarnation(), leader.leaseMillis(), confirmed));
    }

    private void addTransition(Transition latest) {
      transitions = appendBounded(transitions, latest, MAX_TRANSITIONS);
    }
  }
}
