package io.primacy.election.core.record;

import io.primacy.election.Actor;
import io.primacy.election.Application;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The session record of a node, as stored.
 *
 * @param incarnation rises with each session of the node; 0 in a record that was only just created
 * @param firstIncarnation the first incarnation since this record was created. The record proves
 *     nothing about earlier incarnations, whose record an operator may have deleted
 * @param run the run id of the process that wrote the record
 * @param sequence rises with every write of that process; no number is used twice
 * @param leaseMillis how long the session lasts after this write was sent
 * @param open whether the session is open; a closed session proves that this incarnation leads
 *     nothing any more
 * @param notes informational values, and values from a newer release, which are preserved
 * @param unknownLines lines from a newer release, which are preserved
 */
public record SessionRecord(
    long incarnation,
    long firstIncarnation,
    String run,
    long sequence,
    long leaseMillis,
    boolean open,
    Map<String, String> notes,
    List<Line> unknownLines) {

  public static final RecordFormat<SessionRecord> FORMAT =
      new RecordFormat<>(SessionRecord::encode, SessionRecord::decode, SessionRecord::isBlocked);

  /** The run id in a record that has never had a session. */
  public static final String NO_RUN = "-";

  /** The note that says when the record was written. */
  public static final String AT = "at";

  /** The note that names the process that wrote the record. */
  private static final String PROCESS = "process";

  /** The notes that name the operator who closed the session, and the reason. */
  private static final String FENCED_BY = "fenced-by";

  private static final String FENCE_REASON = "proof";

  /** The notes that identify the application of that process. */
  private static final String APPLICATION = "application";

  private static final String SCHEMA = "schema";

  /** The note that says when the previous session last wrote the record. */
  private static final String PREVIOUS_WRITTEN_AT = "before";

  /**
   * The note that counts the writes that resources have rejected, by election: {@code
   * ledger:3,b:1}.
   */
  private static final String REFUSED_WRITES = "refused-writes";

  /**
   * The note that says which run the other notes about a process belong to. A stored session can
   * still have those that a previous process left.
   */
  private static final String PROCESS_RUN = "process-run";

  /** The note with the {@linkplain InterruptionHistory interruptions} of this node's renewals. */
  private static final String INTERRUPTIONS = "interruptions";

  /**
   * The note with the run id of a process that takes part in a recovery of the store. Only preview
   * 14 reads it, and would block a recovery for an open session without it.
   */
  private static final String RECOVERS = "recovers";

  /**
   * The note with the id of the recovery for which the process has checked in, which means that it
   * has stopped using the previous database servers.
   */
  private static final String CHECKED_IN = "checked-in";

  /**
   * The note with the id of the recovery in which the process has found every write that it
   * remembers.
   */
  private static final String MISSES_NOTHING = "misses-nothing";

  /**
   * The note with the run id of a process that is ready for a move, and the id of the new store.
   */
  private static final String MOVES_TO = "moves-to";

  /**
   * The note with the run id of a process that closes other nodes' expired sessions; see {@code
   * SessionSweeper}.
   */
  private static final String SWEEPS = "sweeps";

  /**
   * The note with the run id of a process that notices lost writes of a move; see {@link
   * StoreState#isGuarded}. Only preview 14 reads it, and would remove the guard without it.
   */
  private static final String GUARDS_MOVE = "guards-move";

  /** The key of the first incarnation. It is stored, so it cannot change. */
  private static final String FIRST_INCARNATION = "floor";

  private static final String LINE_KEYWORD = "session";
  private static final int MAX_RUN_LENGTH = 120;
  private static final Pattern TIME = Pattern.compile("[1-9]\\d{0,17}");
  private static final Pattern REFUSED_WRITE = Pattern.compile("([^:,]{1,200}):(\\d{1,18})");

  public SessionRecord {
    notes = Collections.unmodifiableMap(new TreeMap<>(notes));
    unknownLines = List.copyOf(unknownLines);
  }

  public SessionRecord(
      long incarnation,
      long firstIncarnation,
      String run,
      long sequence,
      long leaseMillis,
      boolean open) {
    this(incarnation, firstIncarnation, run, sequence, leaseMillis, open, Map.of(), List.of());
  }

  /** Returns the record of a node that has not had a session yet. */
  public static SessionRecord fresh(long leaseMillis) {
    return new SessionRecord(0, 0, NO_RUN, 0, leaseMillis, /* open= */ false);
  }

  /** Returns a closed copy that covers an incarnation which is proven to have ended. */
  public SessionRecord closedFor(long goneIncarnation) {
    return closed(
        Math.max(incarnation, goneIncarnation),
        incarnation == 0 ? goneIncarnation : firstIncarnation);
  }

  /**
   * Returns a copy that is closed because an operator confirms that the machine is off.
   *
   * @param goneIncarnation the incarnation that an election record names as leader; 0 if none
   */
  public SessionRecord closedByOperator(long goneIncarnation) {
    SessionRecord closed = closedFor(Math.max(incarnation, goneIncarnation));
    return goneIncarnation == 0
        ? closed
        : closed.closed(closed.incarnation, Math.min(closed.firstIncarnation, goneIncarnation));
  }

  /** Returns a copy of this closed record that names the operator who fenced the node. */
  public SessionRecord withFence(Actor by) {
    return withNote(FENCED_BY, by.name()).withNote(FENCE_REASON, by.reason());
  }

  private SessionRecord closed(long newIncarnation, long newFirstIncarnation) {
    return new SessionRecord(
        newIncarnation,
        newFirstIncarnation,
        run,
        sequence,
        leaseMillis,
        /* open= */ false,
        notes,
        unknownLines);
  }

  /** Returns a copy which shows that its process takes part in recoveries of the store. */
  public SessionRecord withRecoverySupport() {
    return withNote(RECOVERS, run);
  }

  /**
   * Returns a copy that names the store to which its process is ready to move.
   *
   * @param store the id of that store; empty if there is none
   */
  public SessionRecord withReadinessFor(Optional<String> store) {
    return store.isPresent()
        ? withNote(MOVES_TO, run + ":" + store.get()).withNote(GUARDS_MOVE, run)
        : withoutNote(MOVES_TO).withoutNote(GUARDS_MOVE);
  }

  /** Returns a copy that says whether its process closes other nodes' expired sessions. */
  public SessionRecord withSweeping(boolean sweeps) {
    return sweeps ? withNote(SWEEPS, run) : withoutNote(SWEEPS);
  }

  public boolean sweeps() {
    return run.equals(notes.get(SWEEPS));
  }

  /**
   * Returns whether the process is ready to move to the given store. The run id must match, because
   * the note of a previous process says nothing about this one.
   */
  public boolean isReadyFor(String store) {
    return (run + ":" + store).equals(notes.get(MOVES_TO));
  }

  public SessionRecord withCheckIn(String recoveryId) {
    return withNote(CHECKED_IN, recoveryId);
  }

  public SessionRecord withNothingMissing(String recoveryId) {
    return withNote(MISSES_NOTHING, recoveryId);
  }

  public boolean missesNothing(String recoveryId) {
    return recoveryId.equals(notes.get(MISSES_NOTHING));
  }

  public boolean hasCheckedIn(String recoveryId) {
    return recoveryId.equals(notes.get(CHECKED_IN));
  }

  /**
   * Returns the record to write in a recovery of the store, which ends all incarnations up to the
   * floor. Its sequence number is 0, which no renewal uses, so no process can mistake this write
   * for a confirmed renewal.
   */
  public SessionRecord recovered(long floor, boolean staysOpen) {
    if (incarnation == 0) {
      return this;
    }
    Map<String, String> kept = new TreeMap<>(notes);
    kept.remove(CHECKED_IN);
    kept.remove(MISSES_NOTHING);
    return new SessionRecord(
        Math.max(incarnation, floor),
        firstIncarnation,
        run,
        0,
        leaseMillis,
        staysOpen,
        kept,
        unknownLines);
  }

  /**
   * Returns whether the incarnation counter is exhausted. Only a forged record can be in this
   * state.
   */
  boolean isBlocked() {
    return incarnation == Line.MAX_COUNT;
  }

  public SessionRecord withNote(String key, String value) {
    Map<String, String> changed = new TreeMap<>(notes);
    changed.put(key, value);
    return withNotes(changed);
  }

  private SessionRecord withoutNote(String key) {
    if (!notes.containsKey(key)) {
      return this;
    }
    Map<String, String> kept = new TreeMap<>(notes);
    kept.remove(key);
    return withNotes(kept);
  }

  private SessionRecord withNotes(Map<String, String> changed) {
    return new SessionRecord(
        incarnation, firstIncarnation, run, sequence, leaseMillis, open, changed, unknownLines);
  }

  /**
   * Returns a copy with information about the process that writes it.
   *
   * @param process its display name; empty if it has none
   */
  public SessionRecord writtenBy(String process, Optional<Application> application) {
    Map<String, String> changed = new TreeMap<>(notes);
    changed
        .keySet()
        .removeAll(
            List.of(
                PROCESS, APPLICATION, SCHEMA, PREVIOUS_WRITTEN_AT, REFUSED_WRITES, PROCESS_RUN));
    // Drop the notes of an earlier fence, or this session would look fenced when it merely expires.
    changed.keySet().removeAll(List.of(FENCED_BY, FENCE_REASON));
    if (!process.isEmpty()) {
      changed.put(PROCESS, process);
      changed.put(PROCESS_RUN, run);
    }
    if (application.isPresent()) {
      changed.put(APPLICATION, application.get().name());
      if (!application.get().schemas().isEmpty()) {
        changed.put(SCHEMA, String.join(",", application.get().schemas()));
      }
      changed.put(PROCESS_RUN, run);
    }
    return withNotes(changed);
  }

  /** Returns a copy with the time at which the previous session was last written. */
  public SessionRecord withPreviousRenewal(OptionalLong renewedAt) {
    return renewedAt.isEmpty()
        ? this
        : withNote(PREVIOUS_WRITTEN_AT, Long.toString(renewedAt.getAsLong()))
            .withNote(PROCESS_RUN, run);
  }

  /**
   * Returns when a session of this node was last renewed, on the wall clock of the node; for
   * display only.
   *
   * @param sessionIncarnation this incarnation or an earlier one
   */
  public OptionalLong lastRenewalOf(long sessionIncarnation) {
    return incarnation == sessionIncarnation
        ? writtenAt()
        : processNote(PREVIOUS_WRITTEN_AT)
            .map(SessionRecord::parseTime)
            .orElse(OptionalLong.empty());
  }

  /** Returns a copy with the number of refused writes for each election of the process. */
  public SessionRecord withRefusedWrites(Map<String, Long> refused) {
    if (refused.isEmpty()) {
      return this;
    }
    Map<String, String> changed = new TreeMap<>(notes);
    changed.put(
        REFUSED_WRITES,
        new TreeMap<>(refused)
            .entrySet().stream()
                .map(entry -> entry.getKey() + ":" + entry.getValue())
                .collect(Collectors.joining(",")));
    changed.put(PROCESS_RUN, run);
    return withNotes(changed);
  }

  /** Returns how many writes of the process that wrote the record were refused, by election. */
  public Map<String, Long> refusedWrites() {
    return REFUSED_WRITE
        .matcher(processNote(REFUSED_WRITES).orElse(""))
        .results()
        .collect(
            Collectors.toMap(
                found -> found.group(1), found -> Long.parseLong(found.group(2)), Math::max));
  }

  /** Returns a copy with the interruptions of its node's renewals. */
  public SessionRecord withInterruptions(InterruptionHistory history) {
    return history.equals(InterruptionHistory.NONE)
        ? this
        : withNote(INTERRUPTIONS, history.encode());
  }

  /**
   * Returns the interruptions of this node's renewals, including those that an earlier process has
   * recorded.
   */
  public InterruptionHistory interruptions() {
    return InterruptionHistory.parse(notes.getOrDefault(INTERRUPTIONS, ""));
  }

  /** Returns the process that wrote the record, for example {@code 4711@host-a}, if it is known. */
  public Optional<String> process() {
    return processNote(PROCESS);
  }

  /** Returns the application of the process that wrote the record, if it is known. */
  public Optional<Application> application() {
    Set<String> schemas =
        processNote(SCHEMA).map(all -> Set.copyOf(List.of(all.split(",", -1)))).orElse(Set.of());
    return processNote(APPLICATION).map(name -> new Application(name, schemas));
  }

  /** Returns a note about the process, unless an earlier process left that note behind. */
  private Optional<String> processNote(String note) {
    return run.equals(notes.get(PROCESS_RUN))
        ? Optional.ofNullable(notes.get(note))
        : Optional.empty();
  }

  /** Returns the operator who closed the session with the command {@code fence}, if any. */
  public Optional<String> fencedBy() {
    return open ? Optional.empty() : Optional.ofNullable(notes.get(FENCED_BY));
  }

  /** Returns when the record was written, on the wall clock of its writer. */
  public OptionalLong writtenAt() {
    return parseTime(notes.getOrDefault(AT, ""));
  }

  private static OptionalLong parseTime(String text) {
    return TIME.matcher(text).matches()
        ? OptionalLong.of(Long.parseLong(text))
        : OptionalLong.empty();
  }

  /**
   * Encodes the record. Omits the notes and unknown lines if they do not fit, because they must not
   * stop a session.
   */
  public byte[] encode() {
    byte[] whole = encode(notes, unknownLines);
    return whole.length <= StoredRecord.MAX_BYTES ? whole : encode(Map.of(), List.of());
  }

  private byte[] encode(Map<String, String> writtenNotes, List<Line> writtenLines) {
    Line.Writer text =
        new Line.Writer()
            .line(LINE_KEYWORD)
            .put("incarnation", incarnation)
            .put(FIRST_INCARNATION, firstIncarnation)
            .put("run", run)
            .put("sequence", sequence)
            .putMillis("lease", leaseMillis)
            .put("state", open ? "open" : "closed")
            .putAll(writtenNotes);
    writtenLines.forEach(line -> text.line(line.word()).putAll(line.values()));
    return text.toBytes();
  }

  public static SessionRecord decode(byte[] bytes) throws UnreadableRecordException {
    Optional<LineReader> found = Optional.empty();
    List<Line> unknownLines = new ArrayList<>();
    for (Line line : Line.decode(bytes)) {
      if (line.word().equals(LINE_KEYWORD)) {
        line.rejectDuplicate(found);
        found = Optional.of(new LineReader(line));
      } else {
        unknownLines.add(line);
      }
    }
    LineReader session =
        found.orElseThrow(
            () -> new UnreadableRecordException("it has no line '" + LINE_KEYWORD + "'"));
    String run = session.get("run");
    if (run.length() > MAX_RUN_LENGTH) {
      throw session.invalidValue("run", "which is longer than " + MAX_RUN_LENGTH + " characters");
    }
    return new SessionRecord(
        session.count("incarnation"),
        session.count(FIRST_INCARNATION),
        run,
        session.count("sequence"),
        session.lease("lease", 1),
        // An unknown state is rejected, because it could mean that the session is open.
        session.flag("state", "open", "closed"),
        session.unreadValues(),
        unknownLines);
  }
}
