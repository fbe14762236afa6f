package io.primacy.election.kubernetes.internal.leases;

import io.primacy.election.internal.stores.ReconnectPause;
import io.primacy.election.kubernetes.internal.Json;
import io.primacy.election.kubernetes.internal.KubernetesThreads;
import io.primacy.election.kubernetes.internal.client.Answer;
import io.primacy.election.kubernetes.internal.client.ApiServer;
import io.primacy.election.spi.ElectionBackend.Hint;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.TimeSource;
import io.primacy.election.spi.Watchers;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Watches all records of a Primacy namespace with a single Kubernetes watch, and turns its events
 * into hints. It gets its first resourceVersion from a list request, and each later watch request
 * resumes from the last event. It lists again only if the watch failed or was refused, for example
 * because Kubernetes has discarded the events since then, or after a recovery. All watchers are
 * then told that they may have missed something.
 *
 * <p>The state is confined to the event loop. Hints run on other threads.
 */
public final class ChangeWatch {

  private static final Logger LOG = System.getLogger("io.primacy.election.kubernetes.ChangeWatch");
  private static final int HTTP_GONE = 410;

  /*
   * The watch timeout. It bounds how long a dead connection goes unnoticed, even if this process
   * writes nothing.
   */
  private static final int WATCH_TIMEOUT_SECONDS = 30;

  private final ApiServer api;
  private final LeaseRecords records;
  private final Watchers watchers; // Keyed by object name.
  private final EventLoop loop;
  private final TimeSource time;
  private final Duration callTimeout;
  private final String selector;
  private final String markerName; // The recovery marker's object name.
  private final ReconnectPause backoff = new ReconnectPause(Duration.ofMillis(200));
  private volatile @Nullable Stream stream; // Null between requests.
  private boolean isStarted;
  private boolean isCheckScheduled;
  private volatile String problem = "";

  /** One watch request. */
  private final class Stream {

    final long startNanos = time.nanoTime();
    final int era; // The VersionHistory.era() to which the position belongs.
    volatile long position; // The resourceVersion of the last event.
    volatile boolean needsRelist;
    CompletableFuture<Answer> completion = new CompletableFuture<>();

    Stream(long position, int era) {
      this.era = era;
      this.position = position;
    }

    boolean hasOutlivedCallTimeout() {
      return time.nanoTime() - startNanos > callTimeout.toNanos();
    }

    void onEvent(byte[] line) {
      JsonNode event;
      try {
        event = Json.MAPPER.readTree(line);
      } catch (JacksonException e) {
        throw new IllegalStateException("an event of the watch is not JSON", e);
      }
      String type = event.path("type").asString("");
      JsonNode object = event.path("object");
      if (type.equals("ERROR")) {
        needsRelist = true; // Whatever the error is, start over with a list.
        return;
      }
      problem = "";
      long version = LeaseObject.resourceVersion(object);
      if (LeaseObject.name(object).equals(markerName)) {
        records.markerFreshness().invalidate();
      } else if (!type.equals("BOOKMARK")) {
        long offset = LeaseObject.offset(object);
        // A record's version is its resourceVersion plus the offset. If the object's offset is
        // outdated, the sum would look like a version that is already known, so the hint has none.
        boolean hasVersion = !type.equals("DELETED") && offset >= records.offset();
        watchers.hint(LeaseObject.name(object), hasVersion ? version + offset : Hint.UNKNOWN);
      }
      position = version;
      if (this == stream) {
        records.markerFreshness().onWatchEvent(version);
      }
    }
  }

  public ChangeWatch(
      ApiServer api,
      LeaseRecords records,
      Watchers watchers,
      EventLoop loop,
      TimeSource time,
      Duration callTimeout,
      String namespace) {
    this.api = api;
    this.records = records;
    this.watchers = watchers;
    this.loop = loop;
    this.time = time;
    this.callTimeout = callTimeout;
    this.markerName = LeaseObject.markerName(namespace);
    this.selector =
        "?labelSelector=" + LeaseObject.NAMESPACE_LABEL + "%3D" + LeaseObject.label(namespace);
  }

  /**
   * Starts the watch unless it is running. It starts lazily, because a CLI command may never watch
   * a record.
   */
  public void start() {
    loop.execute(() -> {
      if (!isStarted) {
        isStarted = true;
        list();
      }
    });
  }

  /** Returns why Kubernetes refuses the watch; empty if it does not. */
  public Optional<String> problem() {
    return Optional.of(problem).filter(found -> !found.isEmpty());
  }

  private void list() {
    int era = records.era();
    api.send(
            "GET",
            records.collectionUrl() + selector + "&limit=1",
            null,
            time.nanoTime() + callTimeout.toNanos())
        .whenComplete((answer, failure) -> {
          if (failure != null || era != records.era()) {
            retryWithBackoff(this::list);
          } else if (answer.classify(/* isCreation= */ false) != Answer.Kind.DONE) {
            reportRefusal(answer);
            retryWithBackoff(this::list);
          } else {
            long version = LeaseObject.resourceVersion(answer.body());
            records.onListed(version);
            KubernetesThreads.SHARED.execute(watchers::hintAll);
            watchFrom(version, era);
          }
        });
  }

  private void watchFrom(long position, int era) {
    if (era != records.era()) {
      // The position predates a restore of etcd, so list again. A watch would stay silent until the
      // cluster reached that resourceVersion a second time.
      stream = null;
      list();
      return;
    }
    Stream started = new Stream(position, era);
    stream = started;
    records.markerFreshness().onWatchStarted(position);
    started.completion =
        api.stream(
            records.collectionUrl()
                + selector
                + "&watch=true&allowWatchBookmarks=true&timeoutSeconds="
                + WATCH_TIMEOUT_SECONDS
                + "&resourceVersion="
                + position,
            started::onEvent);
    loop.schedule(
        Duration.ofSeconds(WATCH_TIMEOUT_SECONDS).plus(callTimeout),
        () -> started.completion.cancel(/* mayInterruptIfRunning= */ true));
    CompletableFuture<?> ignored =
        started.completion.whenComplete(
            (answer, failure) -> onStreamEnded(started, answer, failure));
  }

  private void onStreamEnded(Stream ended, @Nullable Answer answer, @Nullable Throwable failure) {
    if (ended != stream) {
      return; // The stream was replaced.
    }
    stream = null;
    boolean isRefused = answer != null && answer.status() != 200;
    if (answer != null && isRefused && answer.status() != HTTP_GONE) {
      reportRefusal(answer);
    } else if (failure == null) {
      problem = "";
    }
    // List again after any failure: a server that was down may return with a restored etcd, and a
    // resumed watch would not report the lost writes.
    if (ended.needsRelist || isRefused || failure != null) {
      retryWithBackoff(this::list);
    } else if (ended.hasOutlivedCallTimeout()) {
      watchFrom(ended.position, ended.era);
    } else {
      retryWithBackoff(() -> watchFrom(ended.position, ended.era));
    }
  }

  private void retryWithBackoff(Runnable attempt) {
    loop.schedule(backoff.begin(time.nanoTime(), /* mayHaveLease= */ false), attempt);
  }

  private void reportRefusal(Answer answer) {
    String found = String.valueOf(answer.toException(api.access()).getMessage());
    if (!found.equals(problem)) {
      LOG.log(Level.WARNING, "Changes to records will be noticed late: {0}", found);
    }
    problem = found;
  }

  /*
   * Replaces a watch whose connection may have died without an error.
   */
  private void replace(Stream old) {
    if (old == stream) {
      watchFrom(old.position, old.era);
      old.completion.cancel(/* mayInterruptIfRunning= */ true);
    }
  }

  /**
   * Checks that the watch reports a write of this process within the call timeout, and replaces the
   * watch if it does not.
   */
  public void expectEvent(long resourceVersion) {
    Stream current = stream;
    if (current != null && current.era != records.era()) {
      replace(current);
    } else if (!isCheckScheduled && current != null && current.position < resourceVersion) {
      isCheckScheduled = true;
      loop.schedule(
          callTimeout,
          () -> {
            isCheckScheduled = false;
            if (current.position < resourceVersion) {
              replace(current);
            }
          });
    }
  }
}
