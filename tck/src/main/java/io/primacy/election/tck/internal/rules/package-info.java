/**
 * The tests of the rules in {@code docs/vendors/spec.md}: one class per chapter, and one method per
 * rule. The tests in {@code store} call the SPI directly, and those in {@code election} run whole
 * nodes.
 *
 * <p>Start at {@code Rule}. May use {@code cluster} and {@code timing}.
 */
@NullMarked
package io.primacy.election.tck.internal.rules;

import org.jspecify.annotations.NullMarked;
