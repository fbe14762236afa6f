/**
 * What operators do to a cluster: inspect, hand over, drain, pause, fence and repair.
 *
 * <p>Start at {@code Operator}.
 *
 * <p>This package is internal. May use {@code loop}, {@code record}, {@code safety}, {@code store},
 * {@code session}, {@code election}, {@code locks}, {@code shards}, {@code move} and {@code
 * recovery}.
 */
@NullMarked
package io.primacy.election.core.admin;

import org.jspecify.annotations.NullMarked;
