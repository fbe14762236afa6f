package io.primacy.election.kubernetes.internal.endpoint;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.primacy.election.internal.stores.RecordKinds;
import io.primacy.election.kubernetes.internal.client.Answer;
import io.primacy.election.kubernetes.internal.client.ApiServer;
import io.primacy.election.kubernetes.internal.config.KubernetesSettings;
import io.primacy.election.kubernetes.internal.leases.LeaseRecords;
import io.primacy.election.kubernetes.internal.leases.RecordText;
import io.primacy.election.kubernetes.internal.leases.RecordText.Session;
import io.primacy.election.kubernetes.internal.leases.RecordText.Term;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.ElectionBackend.RecordKey;
import io.primacy.election.spi.ElectionBackend.StoredRecord;
import io.primacy.election.spi.EventLoop;
import io.primacy.election.spi.Registration;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Keeps one EndpointSlice pointed at the leader's pod, so that a Service reaches only the leader.
 * The leader writes its address, and any node removes a former leader's (see {@link
 * EndpointRules}). Updates run in the background, and never delay reads or writes of records.
 *
 * <p>A former leader cannot undo the write of its successor, because each attempt reads the slice,
 * then the election, and then writes on condition that the slice is unchanged. If the election
 * still named this node, the slice was read before the successor could write it. So the late write
 * either fails or is overwritten.
 *
 * <p>The state is confined to the event loop.
 */
public final class LeaderEndpoint {

  private static final Logger LOG =
      System.getLogger("io.primacy.election.kubernetes.LeaderEndpoint");

  /*
   * This many retries let a new leader lose races against both the former leader and a standby,
   * which each remove the old address.
   */
  private static final int MAX_CONFLICTS = 3;

  private static final String BEFORE_MOVE =
      "The EndpointSlice {0} will lose its address when the elections move to the new store. Before"
          + " the move, give the clients of its Service another way to reach the leader.";
  private static final String AFTER_MOVE =
      "The EndpointSlice {0} no longer follows the leader, because the elections have left this"
          + " store. Give the clients of its Service another way to reach the leader.";

  private final ApiServer api;
  private final LeaseRecords records;
  private final EventLoop loop;
  private final BackendContext context;
  private final String sliceName;
  private final RecordKey electionKey;
  private final EndpointRules rules;
  private final Set<String> warned = new HashSet<>();
  private Optional<Session> localSession = Optional.empty();
  private Optional<Term> leadership = Optional.empty();
  // True until the election's record has been seen, or a lookup of it has been scheduled.
  private boolean needsElectionLookup = true;
  private boolean isOutdated; // Something has changed since the running attempt began.
  private Registration timer = () -> {};
  // Incomplete while an update is running. Its value is unused.
  private volatile CompletableFuture<Boolean> updateFinished = completedFuture(true);
  private volatile String problem = "";

  public LeaderEndpoint(
      KubernetesSettings.Endpoint settings,
      ApiServer api,
      LeaseRecords records,
      EventLoop loop,
      BackendContext context) {
    this.api = api;
    this.records = records;
    this.loop = loop;
    this.context = context;
    this.sliceName = settings.slice();
    this.electionKey = new RecordKey(RecordKinds.ELECTIONS, settings.election());
    this.rules =
        new EndpointRules(context.namespace() + "/" + settings.election(), settings.addresses());
  }

  /**
   * Observes a record that the backend has read or written. The election's record names the leader,
   * a session record can identify this process, and the record of a move to another store only
   * causes a warning.
   *
   * @param isOwnWrite whether this process wrote the record. Only the owner of a session writes it
   *     as open, so such a write identifies the local session
   */
  public void onRecord(RecordKey key, byte[] value, boolean isOwnWrite) {
    boolean wasLeader = isLeader();
    Optional<Term> before = leadership;
    if (key.equals(electionKey)) {
      leadership = new RecordText(value).leadership();
      needsElectionLookup = false;
    } else if (key.kind().equals(RecordKinds.SESSIONS)) {
      RecordText text = new RecordText(value);
      Optional<Session> open = text.openSession(key.name());
      if (isOwnWrite && open.isPresent()) {
        localSession = open;
        if (text.isReadyToMove()) {
          warnOnce(BEFORE_MOVE);
        }
        if (needsElectionLookup) {
          // A mistyped election name never appears in any result, so look it up explicitly in order
          // to report it.
          needsElectionLookup = false;
          timer = loop.schedule(context.lease(), this::update);
        }
      } else if (!open.equals(localSession)) {
        // The record does not show the local session as open. If it belongs to this node, that
        // session was closed or replaced, so forget it. Other nodes' records change nothing.
        localSession = localSession.filter(session -> !session.node().equals(key.name()));
      }
    } else if (key.kind().equals(RecordKinds.MOVES) && new RecordText(value).isAbandonedStore()) {
      warnOnce(AFTER_MOVE);
    }
    if (wasLeader != isLeader() || !before.equals(leadership)) {
      update();
    }
  }

  private void warnOnce(String format) {
    if (warned.add(format)) {
      LOG.log(Level.WARNING, format, sliceName);
    }
  }

  private boolean isLeader() {
    return localSession.isPresent() && localSession.equals(leadership.map(Term::leader));
  }

  /* Starts an attempt to update the slice, or requests another after the one that is running. */
  private void update() {
    isOutdated = true;
    if (updateFinished.isDone()) {
      updateFinished = new CompletableFuture<>();
      startAttempt();
    }
  }

  private void startAttempt() {
    isOutdated = false;
    timer.close();
    long deadline = context.environment().time().nanoTime() + context.callTimeout().toNanos() * 2;
    attempt(MAX_CONFLICTS, deadline)
        .whenCompleteAsync((_, failure) -> onAttemptFinished(failure), loop);
  }

  private CompletableFuture<Boolean> attempt(int retriesLeft, long deadline) {
    return api.send("GET", url(), null, deadline)
        .thenApply(this::requireSlice)
        .thenCompose(slice ->
            records
                .read(context.namespace() + "/" + electionKey, deadline)
                .thenApply(found -> patchFor(slice, found)))
        .thenCompose(change ->
            change.isEmpty() ? completedFuture(true) : write(change.get(), retriesLeft, deadline));
  }

  private Optional<ObjectNode> patchFor(JsonNode slice, Optional<StoredRecord> record) {
    Optional<ObjectNode> change =
        rules.patchFor(
            slice,
            record.flatMap(found -> new RecordText(found.value()).leadership()),
            localSession);
    if (record.isEmpty() && change.isEmpty()) {
      throw BackendException.refused(
          "The election '%s' does not exist in the namespace '%s' of Primacy. Check primacy.election.kubernetes.endpoint-election."
              .formatted(electionKey.name(), context.namespace()));
    }
    return change;
  }

  private CompletableFuture<Boolean> write(JsonNode change, int retriesLeft, long deadline) {
    return api.send("PATCH", url(), change.toString().getBytes(UTF_8), deadline)
        .thenCompose(answer -> {
          if (answer.classify(/* isCreation= */ false) == Answer.Kind.CONFLICT && retriesLeft > 0) {
            return attempt(retriesLeft - 1, deadline);
          }
          JsonNode endpoints = requireSlice(answer).path("endpoints");
          if (!endpoints.isEmpty()) {
            String address = endpoints.path(0).path("addresses").path(0).asString("");
            LOG.log(
                Level.INFO, "The EndpointSlice {0} points at this pod, {1}", sliceName, address);
          }
          return completedFuture(true);
        });
  }

  private JsonNode requireSlice(Answer answer) {
    return switch (answer.classify(/* isCreation= */ false)) {
      case DONE -> answer.body();
      case MISSING ->
          throw BackendException.refused(
              "It does not exist in the namespace "
                  + api.access().namespace()
                  + ". Create it as in examples/kubernetes/leader-service.yaml.");
      case CONFLICT ->
          throw new BackendException("Something else keeps changing it. Check its managedFields.");
      default -> throw answer.toEndpointSliceException(api.access(), sliceName);
    };
  }

  private void onAttemptFinished(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    String found =
        cause == null
            ? ""
            : "The EndpointSlice "
                + sliceName
                + " may not point at the leader. "
                + cause.getMessage();
    if (!found.isEmpty() && !found.equals(problem)) {
      LOG.log(Level.WARNING, "{0}", found);
    }
    problem = found;
    if (isOutdated) {
      startAttempt();
      return;
    }
    // The leader keeps checking, because a deployment tool can replace the slice at any time.
    if (cause != null || isLeader()) {
      // Retry a temporary failure soon. A refusal lasts until an operator acts.
      boolean canWait = cause == null || (cause instanceof BackendException e && e.isRefusal());
      Duration pause = canWait ? context.lease() : context.lease().dividedBy(10);
      timer = loop.schedule(pause, this::update);
    }
    updateFinished.complete(true);
  }

  /** Returns why the last attempt failed. Can be called on any thread. */
  public Optional<String> problem() {
    return Optional.of(problem).filter(found -> !found.isEmpty());
  }

  /** Gives a stopping leader time to remove its address. Must not be called on the loop. */
  public void awaitIdle() {
    try {
      updateFinished.get(context.callTimeout().toNanos() / 2, TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException _) {
      LOG.log(
          Level.WARNING,
          "The EndpointSlice {0} was not updated before this node stopped",
          sliceName);
    }
  }

  private String url() {
    return "/apis/discovery.k8s.io/v1/namespaces/"
        + api.access().namespace()
        + "/endpointslices/"
        + sliceName;
  }
}
