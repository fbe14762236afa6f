/** Starts a real MariaDB server for tests and benchmarks. */
@NullMarked
package io.primacy.mysql;

import org.jspecify.annotations.NullMarked;
