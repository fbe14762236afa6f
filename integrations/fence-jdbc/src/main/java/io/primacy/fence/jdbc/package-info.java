/**
 * Fencing for PostgreSQL, MySQL and MariaDB: only the leader with the highest token can commit
 * transactions. A new leader <em>enters</em> the fence by storing its token in the database, and
 * gets an <em>entry</em>, its permission to write. A <em>guard</em> checks that token within a
 * transaction. Start with {@link io.primacy.fence.jdbc.JdbcFence}.
 */
@NullMarked
package io.primacy.fence.jdbc;

import org.jspecify.annotations.NullMarked;
