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
  private static final int MAX_REMEMBERED = 10_000;

  private record Done(long generation, String run) {}

  private final LockRows rows;
  private final Map<String, Done> byRow = new ConcurrentHashMap<>();

  ShutOuts(LockRows rows) {
    this.rows = rows;
  }

  boolean areDoneFor(LockHolder holder) {
    return neededBy(holder).entrySet().stream().allMatch(need -> done(need).isPresent());
  }

  void complete(LockHolder holder) throws SQLException {
    if (byRow.size() > MAX_REMEMBERED) {
      forget();
    }
    for (Map.Entry<String, Long> need : neededBy(holder).entrySet()) {
      if (done(need).isEmpty()) {
        // Read the run before writing, so that a failover in between causes a recheck.
        String run = rows.serverRun();
        if (isOfAllNodes(need, holder)) {
          rows.shutOutAllNodes(holder, need.getValue());
        } else {
          rows.shutOut(need.getKey(), need.getValue(), holder.node());
        }
        byRow.put(need.getKey(), new Done(need.getValue(), run));
      }
    }
  }

  void forget() {
    byRow.clear();
  }

  /** Returns whether the server of a guarded transaction still shuts out the former holders. */
  boolean areInForceOn(Connection connection, String run, FenceTable.Row own, LockHolder holder)
      throws SQLException {
    for (Map.Entry<String, Long> need : neededBy(holder).entrySet()) {
      if (done(need).filter(known -> known.run().equals(run)).isPresent()) {
        continue;
      }
      String row = need.getKey();
      long generation = need.getValue();
      FencingToken written =
          isOfAllNodes(need, holder)
              ? LockRows.tokenOf(generation + 1)
              : LockRows.tokenAgainst(generation);
      if (FenceTables.of(connection)
          .rowDuringWork(connection, row, own)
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

  private Optional<Done> done(Map.Entry<String, Long> need) {
    return Optional.ofNullable(byRow.get(need.getKey()))
        .filter(known -> known.generation() >= need.getValue());
  }

  private static boolean isOfAllNodes(Map.Entry<String, Long> need, LockHolder holder) {
    return need.getKey().equals(LockRows.ofAllNodes(holder.namespace()));
  }

  /** Returns, by row name, the generation up to which former holders must be shut out. */
  private static Map<String, Long> neededBy(LockHolder holder) {
    Map<String, Long> needs = new LinkedHashMap<>();
    needs.put(LockRows.ofAllNodes(holder.namespace()), holder.floor());
    holder
        .lost()
        .forEach(
            (node, generation) -> needs.put(LockRows.of(holder.namespace(), node), generation));
    needs.values().removeIf(generation -> generation == 0);
    return needs;
  }
}
