package io.primacy.election.core.election;

import io.primacy.election.Application;
import io.primacy.election.ElectionException;
import io.primacy.election.SessionView;
import io.primacy.election.core.session.Peers;
import io.primacy.election.core.session.RefusedWrites;
import io.primacy.election.core.session.Session;
import io.primacy.election.internal.admin.UnappliedSettings;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The state and services that a node provides to its elections. */
public interface NodeScope {

  /** Messages about the node as a whole use this logger, whichever class writes them. */
  String LOGGER_NAME = "io.primacy.election.core.node.Node";

  /** The node's participation in an election, which must be idle before the session closes. */
  interface Part {
    boolean isIdle();

    boolean leads();

    /** Describes work that has not stopped in time, and for which other nodes still wait. */
    Optional<String> overdueWork();
  }

  String node();

  /** Returns a snapshot of the state of this node's session. */
  SessionView session();

  Session ownSession();

  Peers peers();

  /** Returns the application that this node belongs to, if it is known. */
  Optional<Application> application();

  /** Returns whether an election belongs to a shard of one of this node's groups. */
  boolean isShard(String election);

  OtherApplications otherApplications();

  PausedElections pausedElections();

  OwnDirectives ownDirectives();

  RefusedWrites refusedWrites();

  UnappliedSettings unappliedSettings();

  /** Returns the rules with a snapshot of the session, the other nodes and the time. */
  ElectionRules rules();

  /** Returns the executor that runs user code. */
  Executor callbacks();

  /** Returns the exception that rejects new calls once the node has ended, and empty until then. */
  Optional<ElectionException> rejectionIfEnded();

  /** Runs a task on the event loop, unless the node has ended. The task completes the result. */
  <T> CompletionStage<T> call(Consumer<CompletableFuture<T>> task);

  /** Runs a task like {@link #call}, but also while the node is shutting down. */
  <T> CompletionStage<T> callUntilClosed(Consumer<CompletableFuture<T>> task);

  /** Called when the node becomes a candidate in an election. */
  void onCampaign(String election);

  /** Called after an election has handled an event, so that the node can check its new state. */
  void onElectionSettled(Part part);
}
