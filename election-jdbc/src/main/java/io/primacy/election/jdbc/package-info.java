/**
 * Code shared by the SQL stores. A store adds only its SQL and error codes, as a {@link
 * io.primacy.election.jdbc.Dialect}. These types are public only for Primacy's own stores and its
 * starter; applications should not use them.
 */
@NullMarked
package io.primacy.election.jdbc;

import org.jspecify.annotations.NullMarked;
