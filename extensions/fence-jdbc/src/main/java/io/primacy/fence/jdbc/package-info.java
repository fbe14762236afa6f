/**
 * Fencing for PostgreSQL, MySQL and MariaDB: only the leader with the highest token can commit
 * transactions. A new leader <em>enters</em> the fence by storing its token in the database, and
 * gets an <em>entry</em>, its permission to write. A <em>guard</em> checks that token within a
 * transaction. Start with {@link io.primacy.fence.jdbc.JdbcFence}.
 *
 * <h2>Leaders and lock holders</h2>
 *
 * <ul>
 *   <li>Entering as a leader: {@code JdbcFence}, {@code FencedContender}, {@code FenceEntry},
 *       {@code FenceLocation}
 *   <li>Entering as the holder of a lock: {@code LockFence}, {@code LockEntry}, {@code LockRows},
 *       {@code ShutOuts}, {@code EntryTurn}
 *   <li>Rejected tokens: {@code StaleTokenException}, {@code Rejections}, {@code RejectionReporter}
 *   <li>Work that has swallowed an error: {@code AbortedWork}
 * </ul>
 *
 * <h2>Guarding every transaction of a data source</h2>
 *
 * <ul>
 *   <li>The wrappers: {@code FencedDataSource}, {@code FencedConnection}, {@code
 *       ConnectionHandler}, {@code StatementHandler}, {@code Forwarding}
 *   <li>When the guard runs: {@code ConnectionGuard}, {@code GuardedTransaction}, {@code
 *       AutocommitWrites}
 *   <li>Where transactions begin and end: {@code TransactionTracker}, {@code TransactionStatus},
 *       {@code StatementKind}, {@code Script}, {@code SqlWords}, {@code UnreadableDrivers}
 * </ul>
 *
 * <h2>The databases</h2>
 *
 * <ul>
 *   <li>What both kinds share: {@code FenceTable}, {@code FenceTables}, {@code Jdbc}, {@code Sql}
 *   <li>PostgreSQL's tables: {@code PostgresTable}, {@code PostgresSchema}, {@code PostgresSlots},
 *       {@code Postgres}
 *   <li>Guarding and entering in PostgreSQL: {@code PostgresGuard}, {@code PostgresTakeover},
 *       {@code AdvisoryLock}
 *   <li>Failed commits, failovers and restores in PostgreSQL: {@code PostgresOutcome}, {@code
 *       PostgresTimeline}, {@code PostgresRestore}
 *   <li>Guarding and entering in MySQL and MariaDB: {@code MysqlTable}, {@code MysqlGuard}, {@code
 *       MysqlSettings}, {@code BorrowedConnection}
 *   <li>Ending a former leader's connections in MySQL and MariaDB: {@code MysqlMark}, {@code
 *       MysqlHolders}, {@code MysqlProxy}
 * </ul>
 */
@NullMarked
package io.primacy.fence.jdbc;

import org.jspecify.annotations.NullMarked;
