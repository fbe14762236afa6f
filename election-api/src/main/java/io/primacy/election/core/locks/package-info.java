/**
 * Locks on any keys. The decisions are in {@code core.rules}: {@code LockRules}, {@code LockSafety}
 * and {@code LockPace}. This package executes them on the event loop of the node.
 */
@NullMarked
package io.primacy.election.core.locks;

import org.jspecify.annotations.NullMarked;
