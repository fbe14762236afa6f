/**
 * The premises of the safety argument in docs/internals/architecture.md, one method each. The
 * simulation tests override each method with a faulty mutant and must detect the fault.
 *
 * <p>Start at {@code Safety}. {@code Lease} says how long this node may act, and {@code Peer} how
 * long another node might. The package {@code session} acts on the results, for example after a
 * late renewal.
 *
 * <p>Internal. May use {@code loop} and {@code record}.
 */
@NullMarked
package io.primacy.election.core.safety;

import org.jspecify.annotations.NullMarked;
