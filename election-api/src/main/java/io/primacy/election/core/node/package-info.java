/**
 * Assembles the other packages into one node, and shuts it down.
 *
 * <p>Start at {@code Node}.
 *
 * <p>Internal. May use {@code loop}, {@code safety}, {@code store}, {@code session}, {@code
 * election}, {@code locks}, {@code shards}, {@code move}, {@code recovery} and {@code admin}.
 */
@NullMarked
package io.primacy.election.core.node;

import org.jspecify.annotations.NullMarked;
