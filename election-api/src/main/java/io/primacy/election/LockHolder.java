package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.util.Map;

/**
 * What a fence must know about a lock. Every former holder of its keys has either released them
 * after its last transaction, or has a generation that is covered by {@code lost} or {@code floor}.
 * So a fence needs one row for each node, however many keys there are.
 *
 * @param namespace the {@linkplain Elections#originalNamespace original namespace}, which a move to
 *     another store does not change
 * @param node the node that holds the lock
 * @param generation the number under which the node holds its locks. It rises with each session of
 *     the node, and after each {@linkplain HeldLock.Pin#abandon abandoned pin}
 * @param lost by node name, the generation up to which the fence must shut that node out; can
 *     include the holder's own node
 * @param floor the generation up to which every node must be shut out, because the store was
 *     recovered and may have lost its record of earlier holders; 0 if the store was never recovered
 */
public record LockHolder(
    String namespace, String node, long generation, Map<String, Long> lost, long floor) {

  public LockHolder {
    requireNonNull(namespace, "namespace");
    requireNonNull(node, "node");
    lost = Map.copyOf(lost);
  }
}
