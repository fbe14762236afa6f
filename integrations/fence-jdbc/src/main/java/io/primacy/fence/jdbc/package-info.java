/**
 * Fencing for PostgreSQL, MySQL and MariaDB: only the leader with the highest token can commit
 * transactions.
 */
@NullMarked
package io.primacy.fence.jdbc;

import org.jspecify.annotations.NullMarked;
