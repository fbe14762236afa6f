package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;

/**
 * A set of locks as the store shows it. Its records are read one by one, so a request for several
 * keys can appear in part.
 *
 * @param keys all keys that are held, in alphabetical order
 * @param sessions the sessions of the nodes that have {@linkplain Claim claims}, by node name
 */
public record LockSetView(String name, List<Key> keys, Map<String, NodeView> sessions) {

  public LockSetView {
    requireNonNull(name, "name");
    keys = List.copyOf(keys);
    sessions = Map.copyOf(sessions);
  }

  /**
   * One locked key, with its holder and its waiters.
   *
   * @param holder the first claim; its request may still be waiting for other keys
   * @param waiters the remaining claims in order, at most one for each session. A node keeps its
   *     further requests for the key in memory
   */
  public record Key(String key, Claim holder, List<Claim> waiters) {

    public Key {
      requireNonNull(key, "key");
      requireNonNull(holder, "holder");
      waiters = List.copyOf(waiters);
    }
  }

  /**
   * The claim of one lock request on one key, that is, its place in the queue for that key.
   *
   * @param session the incarnation of the node's session
   * @param requestedAt when the lock was requested, in milliseconds, on the wall clock of that node
   * @param sessionEnded whether the session is over. Such a claim blocks nobody, and stays until a
   *     node uses its record
   */
  public record Claim(
      String node,
      long session,
      String owner,
      FencingToken token,
      long requestedAt,
      boolean sessionEnded) {

    public Claim {
      requireNonNull(node, "node");
      requireNonNull(owner, "owner");
      requireNonNull(token, "token");
    }
  }
}
