/**
 * Code shared by the SQL stores. These types are public only for Primacy's own stores and its
 * starter; applications should not use them.
 *
 * <p>A store implements seven interfaces:
 *
 * <ul>
 *   <li>{@code SqlProvider} declares its settings and opens the backend.
 *   <li>{@code ServerSql} logs in to a server, and returns an {@code SqlConnection}.
 *   <li>{@code Dialect} explains error codes, and creates the next two for each connection.
 *   <li>{@code RecordSql} reads and writes records.
 *   <li>{@code HistorySql} creates the tables and reads which server last used them.
 *   <li>{@code RecoverySql} runs a recovery, and also stores internal rows in normal operation.
 * </ul>
 *
 * <p>If a server can lack commits although it has the expected name, add {@code RaiseSql}.
 *
 * <p>The provider passes its {@code ServerSql} to a {@code Primary}, the {@code Primary} and its
 * {@code Dialect} to a {@code Connector}, and the connector to a {@code BlockingBackend}. See
 * {@code MysqlProvider.open} for an example.
 *
 * <p>Much of this package guards against a server that has lost commits. It uses these terms:
 *
 * <ul>
 *   <li>The <em>owner</em> is the server or cluster on which the tables were last used. A node
 *       <em>claims</em> the tables by storing the connected server as their owner.
 *   <li>A recovery <em>marks</em> the tables by replacing the owner, so that no node uses them.
 *   <li>A process <em>checks in</em> with a recovery by rewriting its session record, after it has
 *       stopped using every other server.
 *   <li>A <em>successor</em> is a new server that should have all commits, but cannot prove it.
 *   <li>A <em>raise</em> puts all versions on a successor above a <em>floor</em> without a
 *       recovery, so that fencing tokens do not repeat.
 * </ul>
 */
@NullMarked
package io.primacy.election.jdbc.internal;

import org.jspecify.annotations.NullMarked;
