/**
 * The only place in this module that creates threads.
 *
 * <p>Not exported; no other module may use it.
 */
@NullMarked
package io.primacy.election.threads;

import org.jspecify.annotations.NullMarked;
