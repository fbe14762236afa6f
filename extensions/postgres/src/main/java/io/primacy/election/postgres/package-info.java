/** A store that keeps election records in a PostgreSQL table. */
@NullMarked
package io.primacy.election.postgres;

import org.jspecify.annotations.NullMarked;
