/**
 * Tracks which nodes are alive: this node's name, session, lease and renewals, and the sessions of
 * other nodes.
 *
 * <p>Start at {@code Session}, which executes {@code SessionRules}. It handles a late renewal:
 * {@code safety.Lease} cannot be extended once it has expired, so the rules end the session, and
 * with it its leaderships and locks. {@code Peers} watches other nodes, and closes their expired
 * sessions.
 *
 * <p>Internal. May use {@code loop}, {@code record}, {@code safety} and {@code store}.
 */
@NullMarked
package io.primacy.election.core.session;

import org.jspecify.annotations.NullMarked;
