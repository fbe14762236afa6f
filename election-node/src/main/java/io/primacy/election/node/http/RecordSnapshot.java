package io.primacy.election.node.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.primacy.election.DamagedRecordException;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.NodeView;
import io.primacy.election.Operations;
import io.primacy.election.node.console.Json;
import io.primacy.election.service.internal.RenewalTimes;
import io.primacy.election.node.console.StatusDocument;
import io.primacy.election.service.NodeStatus;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The records of all elections in the namespace and their nodes, as last read from the store, for
 * the status page.
 *
 * <p>All browsers share one snapshot. A request returns it at once, and triggers a refresh if it is
 * stale. So the number of requests does not change the load on the store, and a node that nobody
 * looks at reads nothing. While the store does not answer, the last snapshot stays.
 */
final class RecordSnapshot {

  static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(1);

  /**
   * The pause between reads, as a multiple of their duration, because reading many elections is
   * slow.
   */
  private static final int PAUSE_FACTOR = 3;

  private final Elections elections;
  private final Supplier<CompletionStage<List<String>>> names;
  private final Clock clock;
  private final LongSupplier nanos;

  // All guarded by this.
  private Optional<String> document = Optional.empty();
  private Optional<String> problem = Optional.empty();
  private final RenewalTimes renewals = new RenewalTimes();
  private long readAt;
  private long nextRead;
  private boolean reading;

  RecordSnapshot(NodeStatus node, Clock clock, LongSupplier nanos) {
    this(
        node.elections(),
        () -> node.elections().operations().elections().thenApply(listed -> withOwn(node, listed)),
        clock,
        nanos);
  }

  /**
   * @param names finds the elections to show
   */
  RecordSnapshot(
      Elections elections,
      Supplier<CompletionStage<List<String>>> names,
      Clock clock,
      LongSupplier nanos) {
    this.elections = elections;
    this.names = names;
    this.clock = clock;
    this.nanos = nanos;
    this.nextRead = nanos.getAsLong();
  }

  /**
   * Returns the snapshot with its age, and begins to read the next one if it is time. {@code
   * status} is missing before the first one is complete.
   */
  ObjectNode json() {
    if (mayRead()) {
      read();
    }
    return present();
  }

  private synchronized ObjectNode present() {
    ObjectNode object = Json.object().put("node", elections.node());
    object.put("problem", problem.orElse(null));
    document.ifPresent(
        status -> {
          object.put("age_ms", Duration.ofNanos(nanos.getAsLong() - readAt).toMillis());
          object.put("checking", !renewals.areSure());
          object.putRawValue("status", new RawValue(status));
        });
    return object;
  }

  private synchronized boolean mayRead() {
    if (reading || nanos.getAsLong() - nextRead < 0) {
      return false;
    }
    reading = true;
    return true;
  }

  private void read() {
    long begun = nanos.getAsLong();
    Operations operations = elections.operations();
    List<DamagedRecordException> damaged = new ArrayList<>();
    names
        .get()
        .thenCompose(listed -> readSequentially(listed, operations::election, damaged::add))
        .thenCompose(
            views ->
                readSequentially(nodes(views.values()), operations::node, damaged::add)
                    .thenApply(sessions -> encode(views, corrected(sessions), damaged)))
        .whenComplete((text, failure) -> ended(begun, text, failure));
  }

  /* Puts this node's own elections first, and adds those that the store does not list yet. */
  private static List<String> withOwn(NodeStatus node, List<String> listed) {
    Collection<String> all = new LinkedHashSet<>(node.names());
    all.addAll(listed);
    return List.copyOf(all);
  }

  /* Reads one record at a time, so that this node's renewals never queue behind many reads. */
  private static <T> CompletableFuture<Map<String, T>> readSequentially(
      Collection<String> names,
      Function<String, CompletionStage<T>> read,
      Consumer<DamagedRecordException> damaged) {
    Map<String, T> found = new LinkedHashMap<>();
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    for (String name : names) {
      last =
          last.thenCompose(
              previous ->
                  read.apply(name)
                      .handle(
                          (record, failure) -> {
                            if (failure == null) {
                              found.put(name, record);
                            } else if (cause(failure)
                                instanceof DamagedRecordException unreadable) {
                              damaged.accept(unreadable);
                            } else {
                              throw new CompletionException(cause(failure));
                            }
                            return null;
                          }));
    }
    return last.thenApply(all -> found);
  }

  private synchronized Map<String, NodeView> corrected(Map<String, NodeView> sessions) {
    Map<String, NodeView> corrected = new TreeMap<>();
    sessions.forEach(
        (node, session) ->
            corrected.put(node, renewals.correct(session, nanos.getAsLong(), clock.millis())));
    return corrected;
  }

  private static Collection<String> nodes(Collection<ElectionView> elections) {
    TreeSet<String> nodes = new TreeSet<>();
    for (ElectionView election : elections) {
      election.candidates().forEach(candidate -> nodes.add(candidate.node()));
      election.leader().ifPresent(leader -> nodes.add(leader.node()));
    }
    return nodes;
  }

  private String encode(
      Map<String, ElectionView> views,
      Map<String, NodeView> sessions,
      List<DamagedRecordException> damaged) {
    StatusDocument status = new StatusDocument(elections.config(), clock);
    views.values().forEach(election -> status.add(election, sessions));
    return Json.line(status.addUnreadable(damaged).json());
  }

  private synchronized void ended(long begun, String text, Throwable failure) {
    reading = false;
    long now = nanos.getAsLong();
    nextRead = Math.max(begun + SHORTEST_INTERVAL.toNanos(), now + (now - begun) * PAUSE_FACTOR);
    if (failure == null) {
      document = Optional.of(text);
      readAt = begun;
      problem = Optional.empty();
    } else {
      nextRead = now + SHORTEST_INTERVAL.toNanos();
      problem =
          Optional.of(
              "the store ("
                  + elections.config().provider().name()
                  + ") does not answer "
                  + elections.node());
    }
  }

  private static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
