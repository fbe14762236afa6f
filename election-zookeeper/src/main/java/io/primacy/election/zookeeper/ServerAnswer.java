package io.primacy.election.zookeeper;

import java.util.Optional;
import org.apache.zookeeper.data.Stat;

/**
 * An input event of {@link EnsembleRules}: a new connection, a response from its server, or the
 * lack of a response.
 */
sealed interface ServerAnswer {

  /**
   * A server has accepted a connection. All later answers are about that server.
   *
   * @param hasMultipleServers whether the connect string lists more than one server
   */
  record Connected(boolean isNewSession, boolean hasMultipleServers) implements ServerAnswer {}

  /** How the server relates to the others in the connect string. */
  enum Role implements ServerAnswer {
    /** The server is part of an ensemble, or no other server is listed. */
    MEMBER,
    /** The server has not reported its role. */
    UNKNOWN,
    /** The server runs standalone, although other servers are listed. */
    STANDALONE
  }

  /** The namespace's znode on a server that is not in use yet; empty if the znode is missing. */
  record NamespaceRead(Optional<Creation> found) implements ServerAnswer {}

  /** The namespace's znode on the server in use; empty if it is missing or cannot be watched. */
  record NamespaceWatched(Optional<Creation> found) implements ServerAnswer {}

  /** Why an answer is missing. */
  enum Missing implements ServerAnswer {
    SURVEY_TIMED_OUT,
    NO_READ_PERMISSION,
    DISCONNECTED
  }

  /**
   * The transaction that created the namespace's znode. All servers of an ensemble agree on it, and
   * it differs in any other ensemble, so it identifies the ensemble without storing anything.
   */
  record Creation(long zxid, long time) {

    Creation(Stat stat) {
      this(stat.getCzxid(), stat.getCtime());
    }
  }
}
