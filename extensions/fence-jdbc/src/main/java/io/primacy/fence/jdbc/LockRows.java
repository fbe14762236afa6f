package io.primacy.fence.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.primacy.election.FencingToken;
import io.primacy.election.LockHolder;
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.fence.jdbc.FenceTable.Row;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;

/**
 * Stores the tokens with which a {@link LockFence} keeps former lock holders from committing.
 *
 * <p>A node holds all its locks under one number, its <em>generation</em>, which rises with each
 * new session and whenever the node abandons a lock. Before another node uses the keys of a lost
 * lock, it must <em>shut out</em> the old generation: ensure that none of its transactions can
 * commit.
 *
 * <p>Each node has a row in {@code primacy_fence}, which is managed by a {@link JdbcFence} as if it
 * were an election's. To <em>enter</em> is to store a higher token in the row, after which
 * transactions under lower tokens are rejected. A generation g has two tokens:
 *
 * <ul>
 *   <li>2g + 1 shuts out the generations up to g. No transaction runs under it. In MySQL, the
 *       shut-out may still be incomplete: after storing the token, its writer must {@linkplain
 *       FenceTable#endFormerWork terminate connections} that could commit without a check.
 *   <li>2g is the token of the node's own transactions. The node stores it only after it has
 *       completely shut out g - 1, so an even token proves that all earlier work has ended.
 * </ul>
 *
 * <p>A recovered store may have forgotten who held locks, so every node must then be shut out up to
 * a generation f, the <em>floor</em>. One more row per namespace records the floor, to stop nodes
 * that have no row yet. Its token is 2f + 1 while the nodes are being shut out, and 2(f + 1)
 * afterwards.
 */
record LockRows(DataSource source, Duration gracePeriod, MysqlDurability durability) {

  /* With the prefix and the slash, the two names fill the 120 characters of the column. */
  private static final int NAMESPACE_LENGTH = 43;
  private static final int NODE_LENGTH = 70;
  private static final int HASH_BYTES = 10;

  private static final String SELECT_NAMES =
      "select election from primacy_fence where left(election, ?) = ? and election <> ?";

  static String namespaceRowName(String namespace) {
    return "locks:" + shortened(namespace, NAMESPACE_LENGTH) + "/";
  }

  static String nodeRowName(String namespace, String node) {
    return namespaceRowName(namespace) + shortened(node, NODE_LENGTH);
  }

  private static String shortened(String name, int length) {
    if (name.length() <= length) {
      return name;
    }
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8));
      String end = "#" + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
      return name.substring(0, length - end.length()) + end;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java runtime has SHA-256", e);
    }
  }

  static FencingToken tokenOf(long generation) {
    return new FencingToken(Math.multiplyExact(2, generation));
  }

  static FencingToken shutOutToken(long generation) {
    return new FencingToken(Math.multiplyExact(2, generation) + 1);
  }

  private static boolean provesWorkEnded(Row row, long generation) {
    return row.token() % 2 == 0 && row.token() > shutOutToken(generation).value();
  }

  /**
   * Stores the token of the holder's generation in its node's row, and returns the permission to
   * write under that token.
   */
  FenceEntry enter(LockHolder holder) throws SQLException, StaleTokenException {
    String name = nodeRowName(holder.namespace(), holder.node());
    FencingToken token = tokenOf(holder.generation());
    shutOut(name, holder.generation() - 1, holder.node());
    FenceEntry entry;
    try {
      entry = fenceForRow(name).enter(token, holder.node());
    } catch (StaleTokenException e) {
      // If the row already has this very token, another LockFence object in this process stored it,
      // because no two processes share a generation. Reuse that entry.
      Row existing = read(name).filter(row -> row.token() == token.value()).orElseThrow(() -> e);
      entry =
          new FenceEntry(
              source,
              name,
              existing.withLocation(
                  query(connection -> FenceTables.of(connection).locate(connection))),
              Optional.empty());
    }
    // Read the floor only after writing this node's row. A node that raises the floor concurrently
    // then either finds that row, or its floor is seen here.
    String namespaceRow = namespaceRowName(holder.namespace());
    // (token - 1) / 2 is the highest generation that a token shuts out.
    Optional<Row> blockingFloor =
        read(namespaceRow).filter(row -> (row.token() - 1) / 2 >= holder.generation());
    if (blockingFloor.isPresent()) {
      throw new StaleTokenException(
          namespaceRow,
          token,
          new FencingToken(blockingFloor.get().token()),
          blockingFloor.get().node());
    }
    return entry;
  }

  /** Ensures that no transaction of a node can commit under this generation or an earlier one. */
  void shutOut(String name, long generation, String actingNode) throws SQLException {
    FencingToken token = shutOutToken(generation);
    while (true) {
      Optional<Row> last = read(name).filter(row -> row.token() >= token.value());
      try {
        if (last.isEmpty()) {
          fenceForRow(name).enter(token, actingNode);
        } else if (!provesWorkEnded(last.get(), generation)) {
          endFormerWork(name, last.get());
        }
        return;
      } catch (StaleTokenException overtaken) {
        // Another process has raised the token meanwhile, so read the row again.
      }
    }
  }

  /**
   * Completes a shut-out whose token is already stored, because its writer may not have finished.
   */
  private void endFormerWork(String name, Row found) throws SQLException, StaleTokenException {
    long now = System.nanoTime();
    long deadline = now + fenceForRow(name).longestEnter().toNanos();
    try (Connection connection = source.getConnection()) {
      FenceTables.of(connection, durability)
          .endFormerWork(connection, name, found, now + gracePeriod.toNanos(), deadline);
    }
  }

  /** Shuts out all nodes of a holder's namespace up to a generation, even those without a row. */
  void shutOutAllNodes(LockHolder holder, long floor) throws SQLException {
    String namespaceRow = namespaceRowName(holder.namespace());
    if (read(namespaceRow).filter(row -> provesWorkEnded(row, floor)).isPresent()) {
      return;
    }
    shutOut(namespaceRow, floor, holder.node());
    for (String name : query(connection -> namesWithPrefix(connection, namespaceRow))) {
      shutOut(name, floor, holder.node());
    }
    try {
      fenceForRow(namespaceRow).enter(tokenOf(floor + 1), holder.node());
    } catch (StaleTokenException overtaken) {
      // Another node has stored this token or a higher one. That is harmless: the token only lets
      // later calls skip the loop above.
    }
  }

  private static List<String> namesWithPrefix(Connection connection, String prefix)
      throws SQLException {
    List<String> names = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(SELECT_NAMES)) {
      statement.setInt(1, prefix.length());
      statement.setString(2, prefix);
      statement.setString(3, prefix);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          names.add(rows.getString(1));
        }
      }
    }
    return names;
  }

  /**
   * Returns the {@linkplain FenceTable#serverRunId id} by which a database failover is detected.
   */
  String serverRunId() throws SQLException {
    return query(connection -> FenceTables.of(connection).serverRunId(connection));
  }

  private JdbcFence fenceForRow(String name) {
    return JdbcFence.of(source, name).withPatience(gracePeriod).withDurability(durability);
  }

  private Optional<Row> read(String name) throws SQLException {
    return query(connection -> FenceTables.of(connection).row(connection, name));
  }

  private interface Query<T> {
    T on(Connection connection) throws SQLException;
  }

  /** Runs a query in a new transaction, so that it sees every commit before this call. */
  private <T> T query(Query<T> query) throws SQLException {
    try (Connection connection = source.getConnection()) {
      if (connection.getAutoCommit()) {
        return query.on(connection);
      }
      connection.rollback();
      try {
        return query.on(connection);
      } finally {
        Jdbc.rollback(connection);
      }
    }
  }
}
