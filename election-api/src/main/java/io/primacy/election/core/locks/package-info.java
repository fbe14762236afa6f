/**
 * Cluster-wide locks on any keys.
 *
 * <p>Start at {@code LockRequest}, which adds a claim to the queue of each key, and grants the lock
 * once all its claims are first. {@code LockBucket} writes the claims to a {@code LockRecord}, as
 * {@code LockRules} decide.
 *
 * <p>Internal. May use {@code loop}, {@code record}, {@code safety}, {@code store}, {@code session}
 * and {@code election}.
 */
@NullMarked
package io.primacy.election.core.locks;

import org.jspecify.annotations.NullMarked;
