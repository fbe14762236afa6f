/**
 * Finds out which rules a user has picked in an IDE. A JUnit extension cannot see that itself.
 *
 * <p>Start at {@code Picks}. Uses no other internal package.
 */
@NullMarked
package io.primacy.election.tck.internal.junit;

import org.jspecify.annotations.NullMarked;
