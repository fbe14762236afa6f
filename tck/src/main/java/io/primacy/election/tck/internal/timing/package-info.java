/**
 * Distinguishes a slow store from a busy machine: measures the load, and decides whether a missed
 * time limit fails a rule.
 *
 * <p>Start at {@code Limit}, then read {@code Attempt}. Uses no other internal package.
 */
@NullMarked
package io.primacy.election.tck.internal.timing;

import org.jspecify.annotations.NullMarked;
