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
 * Shuts out the former holders of locks, by raising their nodes' tokens in {@link LockRows} so that
 * they cannot commit. Caches the completed shut-outs, so that most locks need no SQL statement.
 *
 * <p>Those writes go to the rows of other nodes, so a failover can lose them while this node's own
 * entry survives. A cached shut-out is therefore valid only for one {@linkplain
 * FenceTable.Transaction server run}, and a transaction that finds itself in another run reads the
 * rows again. On PostgreSQL, a restart ends a run. On MySQL, a run is the {@code server_id}, so the
 * rows are not read again after a restart or a restore in place.
 */
final class ShutOuts {

  /** The cache is cleared above this size, which only costs extra queries. */
  private static final int MAX_CACHED_ROWS = 10_000;

  /** A completed shut-out: the highest generation it covers, and the server run that stored it. */
  private record Done(long generation, String run) {}

  private final LockRows rows;
  private final Map<String, Done> byRow = new ConcurrentHashMap<>();

  ShutOuts(LockRows rows) {
    this.rows = rows;
  }

  boolean areDoneFor(LockHolder holder) {
    return neededBy(holder).entrySet().stream()
        .allMatch(requirement -> findCached(requirement).isPresent());
  }

  void shutOutFormerHolders(LockHolder holder) throws SQLException {
    if (byRow.size() > MAX_CACHED_ROWS) {
      clearCache();
    }
    for (Map.Entry<String, Long> requirement : neededBy(holder).entrySet()) {
      if (findCached(requirement).isEmpty()) {
        // Read the run before writing, so that a failover in between causes a recheck.
        String run = rows.serverRun();
        if (isNamespaceRow(requirement, holder)) {
          rows.shutOutAllNodes(holder, requirement.getValue());
        } else {
          rows.shutOut(requirement.getKey(), requirement.getValue(), holder.node());
        }
        byRow.put(requirement.getKey(), new Done(requirement.getValue(), run));
      }
    }
  }

  void clearCache() {
    byRow.clear();
  }

  /** Returns whether the server of a guarded transaction still shuts out the former holders. */
  boolean areInForceOn(Connection connection, String run, FenceTable.Row ownRow, LockHolder holder)
      throws SQLException {
    for (Map.Entry<String, Long> requirement : neededBy(holder).entrySet()) {
      if (findCached(requirement).filter(known -> known.run().equals(run)).isPresent()) {
        continue;
      }
      String row = requirement.getKey();
      long generation = requirement.getValue();
      FencingToken written =
          isNamespaceRow(requirement, holder)
              ? LockRows.tokenOf(generation + 1)
              : LockRows.shutOutToken(generation);
      if (FenceTables.of(connection)
          .rowDuringWork(connection, row, ownRow)
          .filter(found -> found.token() >= written.value())
          .isEmpty()) {
        Rejections.requireWritable(connection);
        if (byRow.remove(row) != null) {
          Rejections.warnOfLoss(
              "the row " + row + " of primacy_fence no longer shuts out a former holder");
        }
        return false;
      }
      byRow.put(row, new Done(generation, run));
    }
    return true;
  }

  private Optional<Done> findCached(Map.Entry<String, Long> requirement) {
    return Optional.ofNullable(byRow.get(requirement.getKey()))
        .filter(known -> known.generation() >= requirement.getValue());
  }

  private static boolean isNamespaceRow(Map.Entry<String, Long> requirement, LockHolder holder) {
    return requirement.getKey().equals(LockRows.namespaceRowName(holder.namespace()));
  }

  /** Returns, by row name, the generation up to which former holders must be shut out. */
  private static Map<String, Long> neededBy(LockHolder holder) {
    Map<String, Long> requirements = new LinkedHashMap<>();
    requirements.put(LockRows.namespaceRowName(holder.namespace()), holder.floor());
    holder
        .lost()
        .forEach(
            (node, generation) ->
                requirements.put(LockRows.nodeRowName(holder.namespace(), node), generation));
    requirements.values().removeIf(generation -> generation == 0);
    return requirements;
  }
}
