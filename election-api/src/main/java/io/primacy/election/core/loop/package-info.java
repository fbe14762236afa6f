/**
 * Threads and timers of a node: its event loop, and the threads that run the application's code.
 *
 * <p>Start at {@code NodeLoop}.
 *
 * <p>Internal. Uses no other package of the core.
 */
@NullMarked
package io.primacy.election.core.loop;

import org.jspecify.annotations.NullMarked;
