package io.primacy.election.tck.internal.history;

import static java.util.Objects.requireNonNull;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One event of an election, and its representation as a line of a history file.
 *
 * @param begin when the event began, in nanoseconds of the shared clock
 * @param end when the event had happened for certain; equal to {@code begin} for a single moment
 * @param member one run of a node from its start to its end, for example {@code a#2}; empty for
 *     faults
 * @param election the election; empty for faults and for events that concern all elections
 * @param kind the kind of event
 * @param token the fencing token of the leadership concerned; 0 if there is none
 * @param number meaning depends on the kind; {@link #NONE} if it was not recorded
 * @param detail meaning depends on the kind; otherwise a remark for the reader
 */
public record Event(
    long begin,
    long end,
    String member,
    String election,
    Kind kind,
    long token,
    long number,
    String detail) {

  /** The value of {@code number} if there is no number. */
  public static final long NONE = -1;

  public Event {
    requireNonNull(member, "member");
    requireNonNull(election, "election");
    requireNonNull(kind, "kind");
    requireNonNull(detail, "detail");
    if (end < begin) {
      throw new IllegalArgumentException("Ends at " + end + ", before it begins at " + begin);
    }
  }

  /** The kinds of events. */
  public enum Kind {
    /** The member became a candidate, or changed its candidacy. */
    CAMPAIGNED,
    /** The member confirmed that it is eligible. */
    ELIGIBLE,
    /** The member confirmed that it is not eligible. */
    NOT_ELIGIBLE,
    /**
     * The callback {@code granted} began. {@code number} is the remaining lease, read after {@code
     * begin}: 0 if the leadership had ended before the callback began.
     */
    GRANTED,
    /** The callback {@code granted} returned. */
    GRANTED_RETURNED,
    /** The callback {@code revoked} began. {@code detail} is the reason. */
    REVOKED,
    /** The callback {@code revoked} returned. */
    REVOKED_RETURNED,
    /**
     * {@code isHeld()} returned true. {@code number} is the remaining lease in nanoseconds, read
     * before that call.
     */
    HELD,
    /** {@code isHeld()} returned false. */
    NOT_HELD,
    /** The member's withdrawal was complete. */
    WITHDRAWN,
    /** The member was closed. */
    CLOSED,
    /** The member's process was killed; recorded by the killing process after its end. */
    DIED,
    /**
     * A handover was reported as complete. {@code token} belongs to the previous leader, {@code
     * detail} is the requested node.
     */
    HANDED_OVER,
    /** The member's view showed the leader {@code detail}, empty for none, with its token. */
    SAW,
    /** A resource accepted a write. {@code number} is the position in the resource's order. */
    ACCEPTED,
    /** A resource refused a write because it had accepted a larger token. */
    REFUSED,
    /**
     * A call of the API method {@code detail} returned. {@code number} is its time limit in
     * nanoseconds.
     */
    CALLED,
    /** A fault was injected. {@code detail} describes it. */
    FAULT_BEGAN,
    /** The fault with the same {@code detail} was repaired. */
    FAULT_ENDED
  }

  /** Creates an event at a single moment, without a number. */
  public static Event at(
      long now, String member, String election, Kind kind, long token, String detail) {
    return new Event(now, now, member, election, kind, token, NONE, detail);
  }

  /** Returns the member's node name, for example {@code a} for {@code a#2}. */
  public String node() {
    int separator = member.indexOf('#');
    return separator < 0 ? member : member.substring(0, separator);
  }

  /** Returns a copy with a different {@code number}. */
  public Event withNumber(long newNumber) {
    return new Event(begin, end, member, election, kind, token, newNumber, detail);
  }

  /** Formats events as a table, with one line per event and times relative to the first event. */
  public static String table(List<Event> events) {
    StringBuilder text = new StringBuilder();
    long start = events.stream().mapToLong(Event::begin).min().orElse(0);
    events.stream()
        .sorted(Comparator.comparingLong(Event::begin))
        .map(event -> event.row(start).stripTrailing())
        .forEach(row -> text.append(row).append(System.lineSeparator()));
    return text.toString();
  }

  private String row(long start) {
    return "%10d us  %-6s %-10s %-16s %s %s"
        .formatted(
            TimeUnit.NANOSECONDS.toMicros(begin - start),
            member,
            election,
            kind,
            token == 0 ? "" : token,
            detail);
  }

  /**
   * Returns this event as a line of a history file. Fields with their default value are omitted.
   */
  String toJson() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("begin", begin);
    fields.put("end", end);
    fields.put("member", member);
    fields.put("election", election);
    fields.put("kind", kind.name());
    fields.put("token", token);
    fields.put("number", number);
    fields.put("detail", detail);
    fields.remove("end", begin);
    fields.remove("token", 0L);
    fields.remove("number", NONE);
    fields.values().removeIf(""::equals);
    return Json.line(fields);
  }

  /**
   * Reads a line of a history file. Unknown fields are ignored.
   *
   * @throws IllegalArgumentException if the line is not an event
   */
  static Event parse(String line) {
    Map<String, String> fields = Json.parseFlat(line);
    String begin = fields.get("begin");
    String kind = fields.get("kind");
    if (begin == null || kind == null) {
      throw new IllegalArgumentException("An event requires 'begin' and 'kind': " + line);
    }
    return new Event(
        Long.parseLong(begin),
        Long.parseLong(fields.getOrDefault("end", begin)),
        fields.getOrDefault("member", ""),
        fields.getOrDefault("election", ""),
        Kind.valueOf(kind),
        Long.parseLong(fields.getOrDefault("token", "0")),
        Long.parseLong(fields.getOrDefault("number", Long.toString(NONE))),
        fields.getOrDefault("detail", ""));
  }
}
