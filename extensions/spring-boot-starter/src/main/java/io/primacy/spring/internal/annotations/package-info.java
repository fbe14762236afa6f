/**
 * Finds the {@code @LeaderOnly} methods of an application, and the uses that would run on a
 * standby.
 *
 * <p>Start at {@code LeaderOnlyScanner}. May use {@code testing}.
 */
@NullMarked
package io.primacy.spring.internal.annotations;

import org.jspecify.annotations.NullMarked;
