/**
 * The premises of the safety argument in docs/internals/architecture.md, one method each. The
 * simulation replaces each with a wrong variant, and must notice that.
 *
 * <p>Start at {@code Safety}. {@code Lease} says how long this node may act, and {@code Peer} how
 * long another one might. {@code session} acts on these answers, for example after a late renewal.
 *
 * <p>Internal. May use {@code loop} and {@code record}.
 */
@NullMarked
package io.primacy.election.core.safety;

import org.jspecify.annotations.NullMarked;
