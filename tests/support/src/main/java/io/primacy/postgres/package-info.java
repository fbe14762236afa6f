/** Starts a real PostgreSQL server for tests and benchmarks. */
@NullMarked
package io.primacy.postgres;

import org.jspecify.annotations.NullMarked;
