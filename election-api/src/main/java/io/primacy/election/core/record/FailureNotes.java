package io.primacy.election.core.record;

import io.primacy.election.Actor;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.internal.admin.WorkFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes the {@link Notes} about failed work. A {@code failure} line describes the latest
 * failure of one candidate, and the {@code failed} line lists the tokens of failed leaderships.
 *
 * <pre>
 * failure node=n1 incarnation=4 count=2 at=1766382000000 error=... start=failed until=1766383200000
 * failed tokens=15/17
 * </pre>
 */
public final class FailureNotes {

  static final String FAILURE = "failure";
  static final String FAILED = "failed";

  /** Limits the failure lines so that they leave room for candidates. */
  private static final int MAX_FAILURES = 16;

  private FailureNotes() {}

  /** Returns the failure of a candidate, unless an operator has cleared it. */
  public static Optional<WorkFailure> failureOf(Notes notes, Candidate candidate) {
    return find(notes, candidate)
        // Clearing a failure adds the operator's name to its line.
        .filter(line -> Notes.actor(line).isEmpty())
        .flatMap(FailureNotes::decode);
  }

  /** Returns the operator who has cleared this particular failure, if any. */
  public static Optional<Actor> clearedBy(Notes notes, String node, WorkFailure failure) {
    return failureLines(notes)
        .filter(line -> Notes.hasValue(line, "node", node))
        .filter(line -> Notes.hasValue(line, "count", failure.count()))
        .filter(line -> Notes.hasValue(line, "at", failure.at()))
        .findFirst()
        .flatMap(Notes::actor);
  }

  /**
   * Returns the notes with the local node's failure set or removed. Keeps at most {@link
   * #MAX_FAILURES} failures, preferring the candidates that come first in the order of succession.
   */
  public static Notes withFailure(
      Notes notes,
      ElectionRecord record,
      String node,
      long incarnation,
      Optional<WorkFailure> localFailure) {
    if (localFailure.isEmpty() && failureLines(notes).findAny().isEmpty()) {
      return notes;
    }
    List<Line> kept =
        record.inPrecedence().stream()
            .map(each ->
                each.node().equals(node) && each.incarnation() == incarnation
                    ? localFailure.map(failure -> encode(each, failure))
                    : find(notes, each))
            .flatMap(Optional::stream)
            .limit(MAX_FAILURES)
            .toList();
    // Unchanged lines keep their place, so that unchanged notes cause no write.
    List<Line> lines = new ArrayList<>(notes.lines());
    lines.removeIf(line -> line.word().equals(FAILURE) && !kept.contains(line));
    kept.stream().filter(line -> !notes.lines().contains(line)).forEach(lines::add);
    return new Notes(lines);
  }

  public static Notes withoutFailures(Notes notes) {
    return notes.replace(FAILURE, Optional.empty()).replace(FAILED, Optional.empty());
  }

  /**
   * Returns the tokens of the latest leaderships whose work failed. They stay in the record after
   * the process has ended, so that the history can show them.
   */
  public static List<Long> failedTokens(Notes notes) {
    return notes.lines().stream()
        .filter(line -> line.word().equals(FAILED))
        .flatMap(line -> Stream.of(line.values().getOrDefault("tokens", "").split("/", -1)))
        .filter(token -> token.matches("[0-9]{1,18}"))
        .map(Long::valueOf)
        .toList();
  }

  public static Notes withFailedToken(Notes notes, long token) {
    List<Long> before = failedTokens(notes);
    if (before.contains(token)) {
      return notes;
    }
    String tokens =
        Stream.concat(before.stream(), Stream.of(token))
            .skip(Math.max(0, before.size() + 1 - ElectionRecord.MAX_TRANSITIONS))
            .map(String::valueOf)
            .collect(Collectors.joining("/"));
    return notes.replace(FAILED, Optional.of(Notes.line(FAILED, "tokens", tokens)));
  }

  private static Stream<Line> failureLines(Notes notes) {
    return notes.lines().stream().filter(line -> line.word().equals(FAILURE));
  }

  private static Optional<Line> find(Notes notes, Candidate candidate) {
    return failureLines(notes)
        .filter(line -> Notes.hasValue(line, "node", candidate.node()))
        .filter(line -> Notes.hasValue(line, "incarnation", candidate.incarnation()))
        .findFirst();
  }

  private static Line encode(Candidate candidate, WorkFailure failure) {
    List<Object> values = new ArrayList<>(List.of("node", candidate.node()));
    values.addAll(List.of("incarnation", candidate.incarnation(), "count", failure.count()));
    values.addAll(List.of("at", failure.at(), "error", failure.error()));
    values.addAll(List.of("start", failure.lastStartFailed() ? FAILED : "succeeded"));
    failure.waitsUntil().ifPresent(until -> values.addAll(List.of("until", until)));
    return Notes.line(FAILURE, values.toArray());
  }

  private static Optional<WorkFailure> decode(Line line) {
    LineReader values = new LineReader(line);
    try {
      return Optional.of(
          new WorkFailure(
              values.count("count"),
              values.number("at"),
              values.get("error"),
              Notes.hasValue(line, "start", FAILED),
              values.has("until")
                  ? OptionalLong.of(values.number("until"))
                  : OptionalLong.empty()));
    } catch (UnreadableRecordException _) {
      return Optional.empty();
    }
  }
}
