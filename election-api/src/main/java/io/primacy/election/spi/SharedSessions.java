package io.primacy.election.spi;

import io.primacy.election.spi.ElectionBackend.StoredRecord;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * The sessions of all namespaces in a store. A {@linkplain StoreRecovery recovery} waits for every
 * open session, so nodes close expired sessions in advance, whichever application they belong to.
 *
 * <p>Both methods return at once, and fail as {@link ElectionBackend#read} does. A path has the
 * form {@code NAMESPACE/sessions/NODE}.
 */
public interface SharedSessions {

  /** The value of every open session contains this ASCII text. */
  String OPEN = " state=open";

  /**
   * Reads the open sessions that come after the session of the given node, which is in this
   * backend's namespace. All paths form a ring, in any order on which all clients agree. The result
   * may be stale.
   *
   * @return at most {@code limit} records by path, in the order of the ring, without the node's own
   *     session
   */
  CompletionStage<Map<String, StoredRecord>> after(String node, int limit);

  /**
   * Replaces a session if it still has the version and the value that were seen. Must check first
   * that the store needs no recovery, and fail if it does.
   *
   * @return whether the session was replaced
   */
  CompletionStage<Boolean> close(String path, StoredRecord seen, byte[] closed);
}
