/** Holds elections in a MySQL or MariaDB database. */
@NullMarked
package io.primacy.election.mysql;

import org.jspecify.annotations.NullMarked;
