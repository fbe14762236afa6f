/**
 * Records what happens in elections across several processes, and checks the record afterwards.
 *
 * <p>Each process appends its {@linkplain io.primacy.election.tck.internal.history.Event events} to
 * a {@link io.primacy.election.tck.internal.history.HistoryFile}. {@link
 * io.primacy.election.tck.internal.history.HistoryChecker} reads the merged events and reports the
 * properties that they violate. {@code docs/internals/testing.md} lists the properties.
 *
 * <p>All times are {@link java.lang.System#nanoTime()}. Processes on one Linux kernel share this
 * clock, also in containers. Histories from different machines cannot be merged.
 *
 * <p>Start at {@code HistoryChecker}. Uses no other internal package.
 */
@NullMarked
package io.primacy.election.tck.internal.history;

import org.jspecify.annotations.NullMarked;
