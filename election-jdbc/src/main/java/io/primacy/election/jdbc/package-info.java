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
 * <p>The provider passes its {@code ServerSql} to a {@code Primary}, that and its {@code Dialect}
 * to a {@code Connector}, and the connector to a {@code BlockingBackend}. See {@code
 * MysqlProvider.open} for an example.
 */
@NullMarked
package io.primacy.election.jdbc;

import org.jspecify.annotations.NullMarked;
