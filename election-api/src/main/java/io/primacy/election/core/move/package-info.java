/**
 * Moves the elections of a namespace to another store while they run. The rest of the core sees one
 * ordinary store throughout: {@code SettledBackend} without the setting {@code move-from}, and
 * {@code MovingBackend} with it. {@code Mover} is the procedure behind {@code primacy move}.
 */
@NullMarked
package io.primacy.election.core.move;

import org.jspecify.annotations.NullMarked;
