package io.primacy.election.spi.jdbc;

import io.primacy.election.spi.BackendContext;

/**
 * The name under which Primacy's connections appear in a database. Administrators use it to find
 * them, and a node uses it to find what its earlier connections left behind.
 *
 * @param node the part that identifies the node. It stays the same across restarts, and all
 *     operator commands share one value. At most 37 characters
 * @param run the part that identifies this process
 */
public record ConnectionName(String node, String run) {

  private static final int MAX_NODE_PREFIX_LENGTH = 20;

  /** Returns the name for the connections of a backend. Each call returns a new run id. */
  public static ConnectionName of(BackendContext context) {
    String node = context.node();
    // The hash tells apart nodes in different namespaces, and names that are equal once truncated.
    String client =
        context.clientOnly()
            ? "command"
            : node.substring(0, Math.min(MAX_NODE_PREFIX_LENGTH, node.length()))
                + "."
                + Integer.toHexString((context.namespace() + "/" + node).hashCode());
    return new ConnectionName(
        "primacy " + client, Integer.toHexString((int) context.environment().nonce()));
  }
}
