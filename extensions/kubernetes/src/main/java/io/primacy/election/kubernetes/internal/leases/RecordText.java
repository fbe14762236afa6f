package io.primacy.election.kubernetes.internal.leases;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Reads who leads from the text of a record, for display and for routing a Service. No election
 * depends on this, so a record that cannot be read simply names nobody.
 *
 * <p>After its header, a record consists of lines of the form {@code type key=value key=value}. If
 * a type repeats, as {@code transition} does, the last line is the newest.
 */
public final class RecordText {

  private static final String HEADER = "primacy/1\n";

  /** Identifies one session of a node, and so the one process that opened it. */
  public record Session(String node, long incarnation) {}

  /** A leadership: its fencing token, and the leader's session. */
  public record Term(long token, Session leader) {}

  private final List<String> lines;

  public RecordText(byte[] value) {
    String text = new String(value, UTF_8);
    this.lines = text.startsWith(HEADER) ? text.lines().toList() : List.of();
  }

  /** Returns the leadership that an election record names. */
  public Optional<Term> leadership() {
    OptionalLong token = number("election", "epoch");
    OptionalLong incarnation = number("holder", "incarnation");
    return text("holder", "node")
        .filter(node -> token.isPresent() && incarnation.isPresent())
        .map(node -> new Term(token.getAsLong(), new Session(node, incarnation.getAsLong())));
  }

  /** Returns the session in the session record of a node, unless it is closed. */
  public Optional<Session> openSession(String node) {
    OptionalLong incarnation = number("session", "incarnation");
    return text("session", "state")
        .filter(state -> state.equals("open") && incarnation.isPresent())
        .map(open -> new Session(node, incarnation.getAsLong()));
  }

  /** Returns whether this is the session of a process that is ready to move to another store. */
  public boolean isReadyToMove() {
    // The field moves-to starts with its writer's run id and a colon. Compare that id, because an
    // earlier process may have left the field behind.
    return text("session", "run")
        .flatMap(run -> text("session", "moves-to").filter(target -> target.startsWith(run + ":")))
        .isPresent();
  }

  /**
   * Returns whether this record says that the elections are moving, or have moved, to another
   * store.
   */
  public boolean isAbandonedStore() {
    return text("store", "phase").filter(List.of("leaving", "left")::contains).isPresent();
  }

  /**
   * Returns a numeric field from the last line of the given type. Durations are in milliseconds.
   */
  OptionalLong number(String lineType, String key) {
    return text(lineType, key).stream()
        .filter(text -> text.matches("\\d{1,18}(ms)?"))
        .mapToLong(text -> Long.parseLong(text.replace("ms", "")))
        .findFirst();
  }

  /** Returns a field from the last line of the given type. */
  Optional<String> text(String lineType, String key) {
    try {
      return Optional.ofNullable(fieldsOfLastLine(lineType).get(key))
          .map(text -> URLDecoder.decode(text.replace("+", "%2B"), UTF_8));
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  private Map<String, String> fieldsOfLastLine(String lineType) {
    Map<String, String> values = new HashMap<>();
    for (int i = lines.size() - 1; i >= 0 && values.isEmpty(); i--) {
      if (lines.get(i).startsWith(lineType + " ")) {
        for (String part : lines.get(i).split(" ", -1)) {
          int equals = part.indexOf('=');
          if (equals > 0) {
            values.put(part.substring(0, equals), part.substring(equals + 1));
          }
        }
      }
    }
    return values;
  }
}
