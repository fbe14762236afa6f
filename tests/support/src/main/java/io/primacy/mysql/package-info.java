/** Starts a real MariaDB or MySQL server for tests and benchmarks. */
@NullMarked
package io.primacy.mysql;

import org.jspecify.annotations.NullMarked;
