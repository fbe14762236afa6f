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
 * Reads and writes the rows of {@code primacy_fence} for a {@link LockFence}: one for each node,
 * and one for each namespace. A row's token encodes a {@linkplain LockHolder generation} g of the
 * node's locks. To <em>shut out</em> a generation is to ensure that none of its transactions can
 * commit.
 *
 * <p>The odd token 2g + 1 shuts out the generations up to g, and no transaction runs under it. A
 * node enters with the even token 2g, but only after it has shut out g - 1. So an even token proves
 * that all earlier work has ended. An odd token does not prove that in MySQL, where its writer must
 * still terminate the connections that have lost their guard.
 *
 * <p>The row of a namespace holds the {@linkplain LockHolder#floor floor} of the last recovery in
 * the same way. It stops the nodes that had no row when the other nodes were shut out.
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

  /** Enters the row of a holder's node with its generation. */
  FenceEntry enter(LockHolder holder) throws SQLException, StaleTokenException {
    String name = nodeRowName(holder.namespace(), holder.node());
    FencingToken token = tokenOf(holder.generation());
    shutOut(name, holder.generation() - 1, holder.node());
    FenceEntry entry;
    try {
      entry = fence(name).enter(token, holder.node());
    } catch (StaleTokenException e) {
      // A generation belongs to one process, which may have entered through another fence.
      Row same = read(name).filter(row -> row.token() == token.value()).orElseThrow(() -> e);
      entry =
          new FenceEntry(
              source,
              name,
              same.withLocation(query(connection -> FenceTables.of(connection).locate(connection))),
              Optional.empty());
    }
    // Read the floor only after writing this node's row. A node that raises the floor concurrently
    // then either finds that row, or its floor is seen here.
    String namespaceRow = namespaceRowName(holder.namespace());
    // (token - 1) / 2 is the highest generation that a token shuts out.
    Optional<Row> floor =
        read(namespaceRow).filter(row -> (row.token() - 1) / 2 >= holder.generation());
    if (floor.isPresent()) {
      throw new StaleTokenException(
          namespaceRow, token, new FencingToken(floor.get().token()), floor.get().node());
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
          fence(name).enter(token, actingNode);
        } else if (!provesWorkEnded(last.get(), generation)) {
          endFormerWork(name, last.get());
        }
        return;
      } catch (StaleTokenException overtaken) {
        // Another process has raised the token meanwhile, so read the row again.
      }
    }
  }

  private void endFormerWork(String name, Row found) throws SQLException, StaleTokenException {
    long now = System.nanoTime();
    long deadline = now + fence(name).longestEnter().toNanos();
    try (Connection connection = MysqlDemotion.borrow(source)) {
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
      fence(namespaceRow).enter(tokenOf(floor + 1), holder.node());
    } catch (StaleTokenException overtaken) {
      // Another node has finished first. This token only saves later nodes the work.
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

  String serverRun() throws SQLException {
    return query(connection -> FenceTables.of(connection).serverRun(connection));
  }

  private JdbcFence fence(String name) {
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
    try (Connection connection = MysqlDemotion.borrow(source)) {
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
