/**
 * Tests the contract of the SPI by calling a store directly.
 *
 * <p>Start at {@code WriteRules}. May use {@code cluster} and {@code timing}.
 */
@NullMarked
package io.primacy.election.tck.internal.rules.store;

import org.jspecify.annotations.NullMarked;
