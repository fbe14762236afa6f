package io.primacy.election.core.election;

import io.primacy.election.ElectionException;
import io.primacy.election.SessionView;
import io.primacy.election.core.session.Peers;
import io.primacy.election.core.session.RefusedWrites;
import io.primacy.election.core.session.Session;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** What an election needs from its node. */
public interface NodeScope {

  /** Messages about the node as a whole use this logger, whichever class writes them. */
  String LOGGER_NAME = "io.primacy.election.core.node.Node";

  /** An election, which the node must leave before it closes its session. */
  interface Part {
    boolean isIdle();

    boolean leads();
  }

  String node();

  SessionView session();

  Session ownSession();

  Peers peers();

  OtherApplications otherApplications();

  PausedElections pausedElections();

  OwnDirectives ownDirectives();

  RefusedWrites refusedWrites();

  /** The rules with a snapshot of the session, the other nodes and the time. */
  ElectionRules rules();

  Executor callbacks();

  Optional<ElectionException> whyEnded();

  <T> CompletionStage<T> call(Consumer<CompletableFuture<T>> task);

  <T> CompletionStage<T> callUntilClosed(Consumer<CompletableFuture<T>> task);

  /** The node becomes a candidate in an election. */
  void campaigns(String election);

  /** An election has made its decisions. */
  void settled(Part part);
}
