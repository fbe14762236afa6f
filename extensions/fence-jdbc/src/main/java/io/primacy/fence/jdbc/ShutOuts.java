package io.primacy.fence.jdbc;

import io.primacy.election.FencingToken;
import io.primacy.election.LockHolder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the former holders of a lock from committing, before the new holder writes.
 *
 * <p>A node holds its locks under a rising number, its <em>generation</em>. A <em>shut-out</em>
 * raises the token in that node's {@linkplain LockRows row}, so that the database rejects its
 * transactions up to some generation. Completed shut-outs are cached, so most locks need no SQL
 * statement.
 *
 * <p>If the database fails over to a lagging replica, it can lose a shut-out. The new holder's
 * transactions would not notice, because they check only their own node's row. So the cache records
 * the <em>server run id</em>, which identifies the server that stored each shut-out, and a
 * transaction that sees another id reads the former holders' rows again.
 *
 * <p>On PostgreSQL, the id also changes with each restart. On MySQL, it is the {@code server_id},
 * which leaves a gap: this class does not detect a shut-out that is lost in a restore on the same
 * server.
 */
final class ShutOuts {

  /** The cache is cleared above this size, which only costs extra queries. */
  private static final int MAX_CACHED_ROWS = 10_000;

  /** A completed shut-out: the highest generation it covers, and the server run that stored it. */
  private record Done(long generation, String serverRunId) {}

  private final LockRows rows;
  private final Map<String, Done> completedByRow = new ConcurrentHashMap<>();

  ShutOuts(LockRows rows) {
    this.rows = rows;
  }

  boolean areDoneFor(LockHolder holder) {
    return requiredShutOuts(holder).entrySet().stream()
        .allMatch(requirement -> findCached(requirement).isPresent());
  }

  void shutOutFormerHolders(LockHolder holder) throws SQLException {
    if (completedByRow.size() > MAX_CACHED_ROWS) {
      clearCache();
    }
    for (Map.Entry<String, Long> requirement : requiredShutOuts(holder).entrySet()) {
      if (findCached(requirement).isEmpty()) {
        // Read the server run id before writing, so that a failover in between causes a recheck.
        String serverRunId = rows.serverRunId();
        if (isNamespaceRow(requirement, holder)) {
          rows.shutOutAllNodes(holder, requirement.getValue());
        } else {
          rows.shutOut(requirement.getKey(), requirement.getValue(), holder.node());
        }
        completedByRow.put(requirement.getKey(), new Done(requirement.getValue(), serverRunId));
      }
    }
  }

  void clearCache() {
    completedByRow.clear();
  }

  /**
   * Returns whether the server that runs a transaction still shuts out the former holders.
   *
   * @param serverRunId identifies that server
   * @param ownRow the row of the holder's own node, which tells where the table is
   */
  boolean areInForceOn(
      Connection connection, String serverRunId, FenceTable.Row ownRow, LockHolder holder)
      throws SQLException {
    for (Map.Entry<String, Long> requirement : requiredShutOuts(holder).entrySet()) {
      if (findCached(requirement)
          .filter(known -> known.serverRunId().equals(serverRunId))
          .isPresent()) {
        continue;
      }
      String row = requirement.getKey();
      long generation = requirement.getValue();
      // The namespace's row gets its shut-out token before the nodes' rows do. Only the next token
      // proves that all nodes were shut out.
      FencingToken requiredToken =
          isNamespaceRow(requirement, holder)
              ? LockRows.tokenOf(generation + 1)
              : LockRows.shutOutToken(generation);
      if (FenceTables.of(connection)
          .rowInGuardedTransaction(connection, row, ownRow)
          .filter(found -> found.token() >= requiredToken.value())
          .isEmpty()) {
        Rejections.requireWritable(connection);
        if (completedByRow.remove(row) != null) {
          Rejections.warnOfLoss(
              "the row " + row + " of primacy_fence no longer shuts out a former holder");
        }
        return false;
      }
      completedByRow.put(row, new Done(generation, serverRunId));
    }
    return true;
  }

  private Optional<Done> findCached(Map.Entry<String, Long> requirement) {
    return Optional.ofNullable(completedByRow.get(requirement.getKey()))
        .filter(known -> known.generation() >= requirement.getValue());
  }

  private static boolean isNamespaceRow(Map.Entry<String, Long> requirement, LockHolder holder) {
    return requirement.getKey().equals(LockRows.namespaceRowName(holder.namespace()));
  }

  /**
   * Returns, by row name, the generation up to which former holders must be shut out. The holder's
   * {@code floor} applies to the whole namespace after a recovery of the store, and {@code lost}
   * lists the nodes that have lost locks. Generation 0 means that there is nothing to shut out.
   */
  private static Map<String, Long> requiredShutOuts(LockHolder holder) {
    Map<String, Long> requirements = new LinkedHashMap<>();
    requirements.put(LockRows.namespaceRowName(holder.namespace()), holder.floor());
    holder
        .lost()
        .forEach((node, generation) ->
            requirements.put(LockRows.nodeRowName(holder.namespace(), node), generation));
    requirements.values().removeIf(generation -> generation == 0);
    return requirements;
  }
}
