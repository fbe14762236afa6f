package io.primacy.election;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Directives.Directive;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state of an election, as this process last read it from the store. Immutable; may be out of
 * date.
 *
 * @param election the name of the election
 * @param exists whether the store has a record of it
 * @param version the version of the record, 0 if there is none; rises with each change until an
 *     operator deletes the record
 * @param leader the recorded leader; its process may have exited since
 * @param confirmed whether the leader has confirmed that it leads; false after a transfer to it
 * @param token the token of the present or last leadership; empty if there was none
 * @param candidates the candidates, in the order in which they would lead
 * @param directives the decisions of operators
 * @param request an operator's pending request to the leader
 * @param transitions the last changes of leader, oldest first
 * @param cleared the directives that operators cleared last, oldest first; fewer if the record is
 *     full
 * @param seenAt when this process read the record, on its monotonic clock in nanoseconds
 */
public record ElectionView(
    String election,
    boolean exists,
    long version,
    Optional<Holder> leader,
    boolean confirmed,
    Optional<FencingToken> token,
    List<Candidate> candidates,
    Directives directives,
    Optional<Request> request,
    List<Transition> transitions,
    List<Cleared> cleared,
    long seenAt) {

  public ElectionView {
    requireNonNull(election, "election");
    requireNonNull(leader, "leader");
    requireNonNull(token, "token");
    requireNonNull(directives, "directives");
    requireNonNull(request, "request");
    candidates = List.copyOf(candidates);
    transitions = List.copyOf(transitions);
    cleared = List.copyOf(cleared);
  }

  /** Returns whether the candidate is eligible and not drained by an operator. */
  public boolean mayLead(Candidate candidate) {
    return candidate.eligible() && !directives.isDrained(candidate.node());
  }

  /** Returns the candidacy of a node, if it has one. */
  public Optional<Candidate> candidate(String node) {
    return candidates.stream().filter(candidate -> candidate.node().equals(node)).findFirst();
  }

  /**
   * An operator's request to the leader.
   *
   * @param want the requested action: {@code handover}, {@code step-down} or {@code withdraw}
   * @param target the node that should lead next; empty for the best candidate
   * @param by the operator and the reason
   * @param setAt when it was made, on the operator's wall clock in milliseconds
   */
  public record Request(String id, String want, Optional<String> target, Actor by, long setAt) {
    public Request {
      requireNonNull(id, "id");
      requireNonNull(want, "want");
      requireNonNull(target, "target");
      requireNonNull(by, "by");
    }
  }

  /**
   * The leader of an election.
   *
   * @param incarnation the number of the leader's session, which rises with each session of the
   *     node
   */
  public record Holder(String node, long incarnation) {
    public Holder {
      requireNonNull(node, "node");
    }
  }

  /**
   * A node that takes part in the election.
   *
   * @param incarnation the number of the node's session, which rises with each of its sessions
   * @param arrival a sequence number that rises with each candidate that joins
   * @param attributes what the node publishes about itself
   */
  public record Candidate(
      String node,
      long incarnation,
      int priority,
      boolean eligible,
      long arrival,
      Map<String, String> attributes) {
    public Candidate {
      requireNonNull(node, "node");
      attributes = Map.copyOf(attributes);
    }
  }

  /**
   * A directive that an operator cleared.
   *
   * @param node the node that it applied to; empty for the whole election
   * @param by the operator who cleared it, and the reason
   * @param wallMillis when the directive was cleared, on the operator's wall clock; for display
   *     only
   */
  public record Cleared(Directive.Kind kind, Optional<String> node, Actor by, long wallMillis) {
    public Cleared {
      requireNonNull(kind, "kind");
      requireNonNull(node, "node");
      requireNonNull(by, "by");
    }
  }

  /**
   * A change of leader.
   *
   * @param token the token of the leadership that began; without a new leader, of the one that
   *     ended
   * @param node the new leader; empty if there is none
   * @param from the previous leader; empty if there was none
   * @param cause {@code claim}, {@code release}, {@code recovery} (of the store), {@code transfer}
   *     (the leader left or failed), {@code handover}, {@code step-down}, {@code withdraw}, {@code
   *     drain}, {@code failback} or {@code repair}
   * @param by the operator who requested it, if there is one
   * @param gapMillis how long there was no leader: from the previous leader's last sign of life to
   *     this write, on the monotonic clock of its writer; empty without a new leader
   * @param wallMillis when the change happened, on the wall clock of the node that wrote it; for
   *     display only
   */
  public record Transition(
      FencingToken token,
      Optional<String> node,
      Optional<String> from,
      String cause,
      Optional<Actor> by,
      OptionalLong gapMillis,
      long wallMillis) {
    public Transition {
      requireNonNull(token, "token");
      requireNonNull(node, "node");
      requireNonNull(from, "from");
      requireNonNull(cause, "cause");
      requireNonNull(by, "by");
      requireNonNull(gapMillis, "gapMillis");
    }
  }
}
