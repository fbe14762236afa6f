package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The directives of one election. Immutable. An expired pause stays in the list, because the nodes'
 * clocks can disagree on whether it has expired.
 *
 * @param all the directives, in no particular order
 */
public record Directives(List<Directive> all) {

  public static final Directives NONE = new Directives(List.of());

  /** The rank of a preferred node is above all priorities. */
  private static final int PREFERRED_RANK = Integer.MAX_VALUE;

  public Directives {
    all = List.copyOf(all);
  }

  /**
   * Returns the rank of a node: its effective priority, or a value above all priorities if the node
   * is preferred. The candidate with the highest rank leads next.
   */
  public int rank(String node, int configuredPriority) {
    return isPreferred(node) ? PREFERRED_RANK : priority(node, configuredPriority);
  }

  /** Returns the priority of a node, with its directives applied. */
  public int priority(String node, int configured) {
    return of(Directive.Kind.PRIORITY, node).map(Directive::priority).orElse(configured);
  }

  /** Returns whether an operator prefers the node, which gives it the highest rank. */
  public boolean isPreferred(String node) {
    return of(Directive.Kind.PREFER, node).isPresent();
  }

  /** Returns whether an operator has drained the node, so that it must not lead. */
  public boolean isDrained(String node) {
    return of(Directive.Kind.DRAIN, node).isPresent();
  }

  /** Returns the pauses that apply to a node: its own and those of the whole election. */
  public List<Directive> pausesOf(String node) {
    return all.stream()
        .filter(directive -> directive.kind() == Directive.Kind.PAUSE)
        .filter(directive -> directive.node().filter(name -> !name.equals(node)).isEmpty())
        .toList();
  }

  /** Returns the directive of a kind for a node, if there is one. */
  public Optional<Directive> of(Directive.Kind kind, String node) {
    // This avoids a stream, because almost every decision calls this method and the list is usually
    // empty.
    for (Directive directive : all) {
      if (directive.kind() == kind && directive.node().equals(Optional.of(node))) {
        return Optional.of(directive);
      }
    }
    return Optional.empty();
  }

  /** Returns a copy with the given directive, which replaces any that contradict it. */
  public Directives with(Directive directive) {
    return copyWith(directive::replaces, Optional.of(directive));
  }

  /** Returns a copy without the directives of a kind for a node, or for the whole election. */
  public Directives without(Directive.Kind kind, Optional<String> node) {
    return copyWith(
        directive -> directive.kind() == kind && directive.node().equals(node), Optional.empty());
  }

  private Directives copyWith(Predicate<Directive> toRemove, Optional<Directive> added) {
    List<Directive> changed = new ArrayList<>(all);
    changed.removeIf(toRemove);
    added.ifPresent(changed::add);
    return new Directives(changed);
  }

  /**
   * An operator's decision for one election. It is stored with the election, applies to all nodes,
   * survives their restarts, and is in force until an operator clears it or a pause ends.
   *
   * <p>No directive can make two nodes lead. A pause is written to the same record as each change
   * of leader, so once it is set, the leadership passes to another node only if that change was
   * already in progress.
   *
   * @param node the node that it applies to; empty for a pause of the whole election
   * @param priority replaces the configured priority; 0 for other kinds
   * @param by the operator and the reason
   * @param setAt when it was set, on the operator's wall clock in milliseconds
   * @param until when a pause ends, on the same clock; empty for other kinds
   */
  public record Directive(
      Kind kind, Optional<String> node, int priority, Actor by, long setAt, OptionalLong until) {

    /** The longest pause. To extend a pause, set it again. */
    public static final Duration LONGEST_PAUSE = Duration.ofDays(1);

    /** The kinds of directives. */
    public enum Kind {
      /**
       * No node takes over from the leader. If the leader loses only its lease, for example while
       * the store is down, the same process leads again; a restarted or fenced process waits for
       * the end of the pause. If the pause is for a node, no node takes over from that node, and it
       * does not take over from others.
       */
      PAUSE,
      /** The node has the highest rank, regardless of its priority. Applies to one node at most. */
      PREFER,
      /** The node uses this priority instead of the configured one. */
      PRIORITY,
      /** The node hands over to another one and does not lead. */
      DRAIN
    }

    public Directive {
      requireNonNull(kind, "kind");
      requireNonNull(node, "node");
      requireNonNull(by, "by");
      requireNonNull(until, "until");
      node.ifPresent(name -> Names.requireValid("node", name));
      if (kind != Kind.PAUSE && node.isEmpty()) {
        throw new IllegalArgumentException(kind + " requires a node name.");
      }
      Candidacy.requirePriority(priority);
      if (kind != Kind.PRIORITY && priority != 0) {
        throw new IllegalArgumentException(kind + " does not accept a priority.");
      }
      checkEnd(kind, setAt, until);
    }

    private static void checkEnd(Kind kind, long setAt, OptionalLong until) {
      if ((kind == Kind.PAUSE) != until.isPresent()) {
        throw new IllegalArgumentException(
            kind == Kind.PAUSE
                ? "PAUSE requires an end."
                : kind + " does not accept an end: clear it instead.");
      }
      if (until.isEmpty()) {
        return;
      }
      long length = until.getAsLong() - setAt;
      // The subtraction can overflow, so the order is checked separately.
      boolean endsAfterStart = until.getAsLong() > setAt;
      if (!endsAfterStart || length <= 0 || length > LONGEST_PAUSE.toMillis()) {
        throw new IllegalArgumentException(
            "A pause of "
                + length
                + " ms: write an end in the future, at most "
                + LONGEST_PAUSE.toHours()
                + " h from now.");
      }
    }

    /** Creates a directive that pauses an election, or a node in it. */
    public static Directive pause(
        Optional<String> node, Duration length, Actor by, long nowMillis) {
      // The conversion saturates, so that the constructor refuses an endless pause in its own
      // words.
      long until = nowMillis + TimeUnit.MILLISECONDS.convert(length);
      return new Directive(Kind.PAUSE, node, 0, by, nowMillis, OptionalLong.of(until));
    }

    public static Directive prefer(String node, Actor by, long nowMillis) {
      return new Directive(Kind.PREFER, Optional.of(node), 0, by, nowMillis, OptionalLong.empty());
    }

    public static Directive priority(String node, int priority, Actor by, long nowMillis) {
      return new Directive(
          Kind.PRIORITY, Optional.of(node), priority, by, nowMillis, OptionalLong.empty());
    }

    public static Directive drain(String node, Actor by, long nowMillis) {
      return new Directive(Kind.DRAIN, Optional.of(node), 0, by, nowMillis, OptionalLong.empty());
    }

    /** Returns whether setting this directive removes the other one. */
    boolean replaces(Directive other) {
      return kind == other.kind && (kind == Kind.PREFER || node.equals(other.node));
    }
  }
}
