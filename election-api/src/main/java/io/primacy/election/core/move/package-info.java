/**
 * Moves the elections of a namespace to another store while they run. The rest of the core sees one
 * ordinary store throughout: {@code SingleStoreBackend} without the setting {@code move-from}, and
 * {@code MovingBackend} with it.
 *
 * <p>Start at {@code Mover}, the procedure behind {@code primacy move}, and {@code MoveRules}.
 *
 * <p>Internal. May use {@code record}, {@code safety}, {@code store}, {@code locks} and {@code
 * shards}.
 */
@NullMarked
package io.primacy.election.core.move;

import org.jspecify.annotations.NullMarked;
