package io.primacy.election.core.election;

import io.primacy.election.Names;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.Line;
import io.primacy.election.core.record.LineReader;
import io.primacy.election.core.record.RecordFormat;
import io.primacy.election.core.record.UnreadableRecordException;
import io.primacy.election.core.store.CoreContext;
import io.primacy.election.core.store.RecordUpdate;
import io.primacy.election.internal.RecordKinds;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Maintains the record that names all elections of the namespace, because not every store can list
 * its records. The record is only for display: no decision depends on it. Confined to the event
 * loop.
 *
 * <p>Each node adds the elections in which it is a candidate, and repeats this every hour. An
 * operator can therefore delete the record to remove old names.
 */
public final class ElectionList {

  public static final RecordKey KEY = new RecordKey(RecordKinds.LISTS, "elections");
  public static final RecordFormat<Set<String>> FORMAT =
      new RecordFormat<>(ElectionList::encode, ElectionList::decode, names -> false);

  /** This many names fit into a record, even if all have the maximum length. */
  public static final int MAX_NAMES = 450;

  private static final Logger LOG = System.getLogger(ElectionList.class.getName());
  private static final Duration WRITE_DELAY = Duration.ofMinutes(1);
  private static final Duration UPDATE_INTERVAL = Duration.ofHours(1);
  private static final String LINE_KEYWORD = "election";

  private final CoreContext context;
  private final Timer timer;
  private final NavigableSet<String> localNames = new TreeSet<>();
  private boolean problemLogged;

  public ElectionList(CoreContext context) {
    this.context = context;
    this.timer = context.timer(this::update);
  }

  /**
   * Adds an election to the record after a minute, because a starting node has more urgent
   * requests.
   */
  public void add(String election) {
    if (localNames.add(election)) {
      timer.setNoLaterThan(context.now() + WRITE_DELAY.toNanos());
    }
    if (localNames.size()
        > MAX_NAMES + 1) { // One extra name is enough to detect that the record is full.
      localNames.pollLast();
    }
  }

  public void close() {
    timer.set(Timer.NEVER);
  }

  private void update() {
    timer.set(context.now() + UPDATE_INTERVAL.toNanos());
    RecordUpdate.start(
        KEY,
        FORMAT,
        context,
        this::withLocalNames,
        found -> {
          if (!found.content().orElse(Set.of()).containsAll(localNames)) {
            logOnce(KEY + " is full with " + MAX_NAMES + " names. Delete it to remove old ones.");
          }
        },
        error -> {
          logOnce(error.getMessage() + " Retrying every minute.");
          timer.setNoLaterThan(context.now() + WRITE_DELAY.toNanos());
        });
  }

  /** Returns the stored names plus as many local names as fit, or empty if none is added. */
  private Optional<Set<String>> withLocalNames(Optional<Set<String>> stored) {
    Set<String> before = stored.orElse(Set.of());
    Set<String> names = new TreeSet<>(before);
    localNames.stream()
        .filter(name -> !before.contains(name))
        .limit(Math.max(0, MAX_NAMES - before.size()))
        .forEach(names::add);
    return names.size() > before.size() ? Optional.of(names) : Optional.empty();
  }

  private void logOnce(String problem) {
    if (!problemLogged) {
      problemLogged = true;
      LOG.log(Level.WARNING, "The status page may not show all elections: " + problem);
    }
  }

  private static byte[] encode(Set<String> names) {
    Line.Writer text = new Line.Writer();
    names.forEach(name -> text.line(LINE_KEYWORD).put("name", name));
    return text.toBytes();
  }

  /** Decodes the names. An unreadable record counts as empty, so that the next node replaces it. */
  private static Set<String> decode(byte[] bytes) {
    Set<String> names = new TreeSet<>();
    try {
      for (Line line : Line.decode(bytes)) {
        String name = line.word().equals(LINE_KEYWORD) ? new LineReader(line).get("name") : "";
        if (Names.isValid(name)) {
          names.add(name);
        }
      }
      return Collections.unmodifiableSet(names);
    } catch (UnreadableRecordException _) {
      return Set.of();
    }
  }
}
