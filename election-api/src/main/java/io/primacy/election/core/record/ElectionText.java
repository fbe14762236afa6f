package io.primacy.election.core.record;

import io.primacy.election.Actor;
import io.primacy.election.Candidacy;
import io.primacy.election.Directives;
import io.primacy.election.Directives.Directive;
import io.primacy.election.Directives.Directive.Kind;
import io.primacy.election.ElectionView.Cleared;
import io.primacy.election.core.record.ElectionRecord.Answer;
import io.primacy.election.core.record.ElectionRecord.Candidate;
import io.primacy.election.core.record.ElectionRecord.Cause;
import io.primacy.election.core.record.ElectionRecord.Holder;
import io.primacy.election.core.record.ElectionRecord.Transition;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Encodes and decodes an {@link ElectionRecord} as text.
 *
 * <p>A newer release may add lines and values. This release preserves them: a value stays as long
 * as its line describes the same thing, for example the same candidate.
 *
 * <p>Three stored keywords differ from the names in the code: {@code reborn} is the wait after a
 * deletion, {@code lifted} a cleared directive, and {@code floor} in a session record the first
 * incarnation.
 */
public final class ElectionText {

  private static final String HEAD = "election";
  private static final String HOLDER = "holder";
  private static final String CANDIDATE = "candidate";
  private static final String CLEARED = "lifted";
  private static final String REQUEST = "request";
  private static final String ANSWER = "answer";
  private static final String FAILBACK = "failback";
  private static final String TRANSITION = "transition";
  private static final String CONFIRMED = "confirmed";
  private static final String ATTRIBUTE_PREFIX = "attribute.";

  private static final int MAX_PRIORITY = 10_000;

  private ElectionText() {}

  static byte[] encode(ElectionRecord record) {
    return new Encoder(record).encode();
  }

  static ElectionRecord decode(byte[] bytes) throws UnreadableRecordException {
    ElectionRecord record = new Decoder().decode(Line.decode(bytes));
    // A record that was edited by hand can contain characters that triple in size when escaped, so
    // check that a large record could be written back.
    int encodedLength = bytes.length > StoredRecord.MAX_BYTES / 4 ? record.encode().length : 0;
    if (encodedLength > StoredRecord.MAX_BYTES) {
      throw new UnreadableRecordException(
          "a node would write it with "
              + encodedLength
              + " bytes; a store accepts at most "
              + StoredRecord.MAX_BYTES);
    }
    return record;
  }

  /**
   * Returns the name in the certificate with which each operator wrote to a record. Operators who
   * used several certificates are left out.
   *
   * @param authors the certificate names for each line; the empty line stands for all lines whose
   *     authors the store has forgotten
   */
  public static Map<Actor, String> certificates(Map<String, Set<String>> authors) {
    if (authors.containsKey("")) {
      return Map.of(); // The forgotten lines could name any operator.
    }
    Map<Actor, Set<String>> found = new HashMap<>();
    authors.forEach((text, certificates) -> {
      try {
        Line line = Line.parse(text);
        if (line.values().containsKey("by")) {
          found
              .computeIfAbsent(actor(new LineReader(line)), by -> new HashSet<>())
              .addAll(certificates);
        }
      } catch (UnreadableRecordException _) {
        // Skip the line, because it cannot belong to a readable record.
      }
    });
    found.values().removeIf(certificates -> certificates.size() != 1);
    return found.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().iterator().next()));
  }

  private static Actor actor(LineReader line) throws UnreadableRecordException {
    try {
      return new Actor(line.get("by"), line.get("reason"));
    } catch (IllegalArgumentException e) {
      throw line.invalidValue("by", String.valueOf(e.getMessage()));
    }
  }

  /**
   * Gives each line a key that is the same when decoding and encoding, so that unknown values
   * return to their line. A key consists of what the line describes, and a counter that tells
   * duplicates apart.
   */
  private static final class Identities {

    private final Map<List<Object>, Integer> counts = new HashMap<>();

    List<Object> next(Object... description) {
      List<Object> line = List.of(description);
      return List.of(line, counts.merge(line, 1, Integer::sum));
    }
  }

  private static final class Encoder {

    private final ElectionRecord record;
    private final Line.Writer text = new Line.Writer();
    private final Identities identities = new Identities();

    Encoder(ElectionRecord record) {
      this.record = record;
    }

    byte[] encode() {
      text.line(HEAD)
          .put("epoch", record.epoch())
          .putMillis("reborn", record.recreationWaitMillis());
      putUnknown(HEAD);
      record.holder().ifPresent(this::write);
      record.inPrecedence().forEach(this::write);
      record.directives().all().forEach(this::write);
      record.cleared().forEach(this::write);
      record.request().ifPresent(this::write);
      for (Answer answer : record.answers()) {
        text.line(ANSWER).put("id", answer.id()).put("outcome", answer.outcome());
        putUnknown(ANSWER, answer.id());
      }
      for (Long at : record.failbacks()) {
        text.line(FAILBACK).put("at", at);
        putUnknown(FAILBACK, at);
      }
      record.transitions().forEach(this::write);
      record.notes().lines().forEach(line -> text.line(line.word()).putAll(line.values()));
      record.unknown().lines().forEach(line -> text.line(line.word()).putAll(line.values()));
      return text.toBytes();
    }

    private void putUnknown(Object... description) {
      if (!record.unknown().values().isEmpty()) {
        text.putAll(record.unknown().values().getOrDefault(identities.next(description), Map.of()));
      }
    }

    private void write(Holder holder) {
      text.line(HOLDER)
          .put("node", holder.node())
          .put("incarnation", holder.incarnation())
          .putMillis("lease", holder.leaseMillis());
      if (!holder.confirmed()) {
        text.put(CONFIRMED, "false");
      }
      putUnknown(HOLDER, holder.node(), holder.incarnation());
    }

    private void write(Candidate candidate) {
      text.line(CANDIDATE)
          .put("node", candidate.node())
          .put("incarnation", candidate.incarnation())
          .putMillis("lease", candidate.leaseMillis())
          .put("priority", candidate.priority())
          .put("eligible", Boolean.toString(candidate.eligible()))
          .put("arrival", candidate.arrival());
      new TreeMap<>(candidate.attributes())
          .forEach((key, value) -> text.put(ATTRIBUTE_PREFIX + key, value));
      putUnknown(CANDIDATE, candidate.node(), candidate.incarnation());
    }

    private void write(Directive directive) {
      text.line(RecordFormat.word(directive.kind())).putName("node", directive.node());
      if (directive.kind() == Kind.PRIORITY) {
        text.put("priority", directive.priority());
      }
      write(directive.by(), directive.setAt());
      directive.until().ifPresent(until -> text.put("until", until));
      putUnknown(directive.kind(), directive.node(), directive.setAt());
    }

    private void write(Cleared cleared) {
      text.line(CLEARED)
          .put("kind", RecordFormat.word(cleared.kind()))
          .putName("node", cleared.node());
      write(cleared.by(), cleared.wallMillis());
      putUnknown(CLEARED, cleared.kind(), cleared.node(), cleared.wallMillis());
    }

    private void write(HandoverRequest request) {
      text.line(REQUEST)
          .put("id", request.id())
          .put("want", RecordFormat.word(request.kind()))
          .putName("target", request.target())
          .putMillis("cool-down", request.coolDownMillis());
      write(request.by().orElseThrow(), request.setAt());
      putUnknown(REQUEST, request.id());
    }

    private void write(Actor by, long at) {
      text.put("by", by.name()).put("reason", by.reason()).put("at", at);
    }

    private void write(Transition transition) {
      Cause cause = transition.cause();
      text.line(TRANSITION)
          .put("token", transition.token())
          .putName("node", transition.node())
          .putName("from", transition.from())
          .put("cause", cause.word())
          .put("at", cause.wallMillis());
      cause.gapMillis().ifPresent(gap -> text.putMillis("gap", gap));
      cause.by().ifPresent(by -> text.put("by", by.name()).put("reason", by.reason()));
      putUnknown(TRANSITION, transition.token(), transition.node(), cause.wallMillis());
    }
  }

  private static final class Decoder {

    private static final Map<String, Kind> KINDS =
        Stream.of(Kind.values())
            .collect(Collectors.toUnmodifiableMap(RecordFormat::word, kind -> kind));

    private Optional<Head> head = Optional.empty();
    private Optional<Holder> holder = Optional.empty();
    private final List<Candidate> candidates = new ArrayList<>();
    private final Set<String> candidateNames = new HashSet<>();
    private final List<Directive> directives = new ArrayList<>();
    private final List<Cleared> cleared = new ArrayList<>();
    private Optional<HandoverRequest> request = Optional.empty();
    private final List<Answer> answers = new ArrayList<>();
    private final List<Long> failbacks = new ArrayList<>();
    private final List<Transition> transitions = new ArrayList<>();
    private final List<Line> notes = new ArrayList<>();
    private final List<Line> unknownLines = new ArrayList<>();
    private final Map<List<Object>, Map<String, String>> unknownValues = new HashMap<>();
    private final Identities identities = new Identities();

    private record Head(long epoch, long recreationWaitMillis) {}

    ElectionRecord decode(List<Line> lines) throws UnreadableRecordException {
      for (Line line : lines) {
        decode(line, new LineReader(line));
      }
      Head first =
          head.orElseThrow(() -> new UnreadableRecordException("it has no line '" + HEAD + "'"));
      return new ElectionRecord(
          first.epoch(),
          first.recreationWaitMillis(),
          holder,
          candidates,
          new Directives(directives),
          cleared,
          request,
          answers,
          failbacks,
          transitions,
          new Notes(notes),
          new UnknownContent(unknownLines, unknownValues));
    }

    private void decode(Line line, LineReader values) throws UnreadableRecordException {
      switch (line.word()) {
        case HEAD -> {
          line.rejectDuplicate(head);
          head = Optional.of(head(values));
        }
        case HOLDER -> {
          line.rejectDuplicate(holder);
          holder = Optional.of(holder(values));
        }
        case CANDIDATE -> candidates.add(candidate(values));
        case CLEARED -> {
          Optional<Kind> kind = kind(values.get("kind"));
          if (kind.isPresent()) {
            cleared.add(cleared(kind.get(), values));
          } else {
            unknownLines.add(line); // A directive from a newer release.
          }
        }
        case REQUEST -> {
          line.rejectDuplicate(request);
          request = Optional.of(request(values));
        }
        case ANSWER -> {
          Answer answer = new Answer(values.get("id"), values.get("outcome"));
          answers.add(answer);
          keepUnknown(values, ANSWER, answer.id());
        }
        case FAILBACK -> {
          long at = values.number("at");
          failbacks.add(at);
          keepUnknown(values, FAILBACK, at);
        }
        case TRANSITION -> transitions.add(transition(values));
        default -> {
          Optional<Kind> kind = kind(line.word());
          if (kind.isPresent()) {
            directives.add(directive(kind.get(), values));
          } else if (Notes.WORDS.contains(line.word())) {
            notes.add(line);
          } else {
            unknownLines.add(line);
          }
        }
      }
    }

    /** Saves the line's unread values, which come from a newer release, for the encoder. */
    private void keepUnknown(LineReader line, Object... description) {
      List<Object> identity = identities.next(description);
      if (!line.unreadValues().isEmpty()) {
        unknownValues.put(identity, Collections.unmodifiableMap(line.unreadValues()));
      }
    }

    private Head head(LineReader line) throws UnreadableRecordException {
      Head found = new Head(line.count("epoch"), line.lease("reborn", 0));
      if (found.epoch() == Line.MAX_COUNT) {
        throw line.invalidValue("epoch", "which leaves no token for the next leader");
      }
      keepUnknown(line, HEAD);
      return found;
    }

    private Holder holder(LineReader line) throws UnreadableRecordException {
      Holder found =
          new Holder(
              line.requiredName("node"),
              line.count("incarnation"),
              line.lease("lease", 1),
              !line.has(CONFIRMED) || line.flag(CONFIRMED, "true", "false"));
      keepUnknown(line, HOLDER, found.node(), found.incarnation());
      return found;
    }

    private Candidate candidate(LineReader line) throws UnreadableRecordException {
      String node = line.requiredName("node");
      if (!candidateNames.add(node)) {
        throw new UnreadableRecordException("it has two lines '" + CANDIDATE + "' of " + node);
      }
      long priority = line.number("priority");
      Candidate found =
          new Candidate(
              node,
              line.count("incarnation"),
              line.lease("lease", 1),
              Math.clamp(priority, -MAX_PRIORITY, MAX_PRIORITY),
              line.flag("eligible", "true", "false"),
              line.count("arrival"),
              line.getAll(ATTRIBUTE_PREFIX));
      keepUnknown(line, CANDIDATE, node, found.incarnation());
      return found;
    }

    private static Optional<Kind> kind(String word) {
      return Optional.ofNullable(KINDS.get(word));
    }

    private Directive directive(Kind kind, LineReader line) throws UnreadableRecordException {
      long priority = kind == Kind.PRIORITY ? line.number("priority") : 0;
      if (priority < Candidacy.LOWEST || priority > Candidacy.HIGHEST) {
        throw line.invalidValue("priority", "which is out of bounds");
      }
      try {
        Directive found =
            new Directive(
                kind,
                line.name("node"),
                (int) priority,
                actor(line),
                line.number("at"),
                kind == Kind.PAUSE ? OptionalLong.of(line.number("until")) : OptionalLong.empty());
        keepUnknown(line, kind, found.node(), found.setAt());
        return found;
      } catch (IllegalArgumentException e) {
        throw new UnreadableRecordException(
            "line '" + RecordFormat.word(kind) + "': " + e.getMessage());
      }
    }

    private Cleared cleared(Kind kind, LineReader line) throws UnreadableRecordException {
      Cleared found = new Cleared(kind, line.name("node"), actor(line), line.number("at"));
      keepUnknown(line, CLEARED, kind, found.node(), found.wallMillis());
      return found;
    }

    private HandoverRequest request(LineReader line) throws UnreadableRecordException {
      String id = line.get("id");
      String want = line.get("want");
      Optional<String> target = line.name("target");
      HandoverRequest.Kind kind =
          Stream.of(HandoverRequest.Kind.values())
              .filter(each -> RecordFormat.word(each).equals(want))
              // A handover must have a target, and the other kinds must not.
              .filter(each -> (each == HandoverRequest.Kind.HANDOVER) == target.isPresent())
              .findFirst()
              .orElseThrow(() -> line.invalidValue("want", "which does not fit this target"));
      HandoverRequest found =
          new HandoverRequest(
              id,
              kind,
              target,
              line.millis("cool-down", 0, HandoverRequest.MAX_COOL_DOWN.toMillis()),
              Optional.of(actor(line)),
              line.number("at"));
      keepUnknown(line, REQUEST, id);
      return found;
    }

    /**
     * Decodes a transition. The earliest releases write only {@code token}, {@code node}, {@code
     * cause} and {@code at}, so the other values are optional.
     */
    private Transition transition(LineReader line) throws UnreadableRecordException {
      Transition found =
          new Transition(
              line.count("token"),
              line.name("node"),
              line.has("from") ? line.name("from") : Optional.empty(),
              new Cause(
                  line.get("cause").intern(),
                  line.has("by") ? Optional.of(actor(line)) : Optional.empty(),
                  line.has("gap")
                      ? OptionalLong.of(line.millis("gap", 0, Line.MAX_MILLIS))
                      : OptionalLong.empty(),
                  line.number("at")));
      keepUnknown(line, TRANSITION, found.token(), found.node(), found.cause().wallMillis());
      return found;
    }
  }
}
