/**
 * Threads and timers of a node: its event loop, and the threads that run the application's code.
 *
 * <p>Not exported; no other module may use it.
 */
@NullMarked
package io.primacy.election.core.loop;

import org.jspecify.annotations.NullMarked;
