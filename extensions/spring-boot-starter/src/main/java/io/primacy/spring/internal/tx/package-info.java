/**
 * Fences the writes of {@code @LeaderOnly} methods, so that a former leader cannot commit.
 *
 * <p>Start at {@code FencedTransactions}. May use {@code annotations}, {@code config} and {@code
 * testing}.
 */
@NullMarked
package io.primacy.spring.internal.tx;

import org.jspecify.annotations.NullMarked;
