/**
 * Distributes shards, each with its own election, over the members of a group. This package uses
 * the elections only through the public API, so it cannot weaken their guarantees.
 *
 * <p>Start at {@code Assignment}, the rule that decides which node owns which shard.
 *
 * <p>Internal. May use {@code loop}, {@code record} and {@code store}.
 */
@NullMarked
package io.primacy.election.core.shards;

import org.jspecify.annotations.NullMarked;
