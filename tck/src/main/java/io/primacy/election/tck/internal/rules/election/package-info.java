/**
 * Tests elections, shards and locks on a store, through the public API.
 *
 * <p>Start at {@code LeadershipRules}. May use {@code cluster}, {@code history} and {@code timing}.
 */
@NullMarked
package io.primacy.election.tck.internal.rules.election;

import org.jspecify.annotations.NullMarked;
