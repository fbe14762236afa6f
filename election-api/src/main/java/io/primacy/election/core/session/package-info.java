/**
 * Which nodes are alive: this node's name, session, lease and renewals, and the sessions of others.
 *
 * <p>Start at {@code Session}, which executes {@code SessionRules}. {@code SessionLease} handles a
 * late renewal: if {@code safety.Lease} has expired before the store confirms it, the session is
 * lost, and its leaderships and locks end. {@code Peers} watches other nodes, and closes their
 * expired sessions.
 *
 * <p>Internal. May use {@code loop}, {@code record}, {@code safety} and {@code store}.
 */
@NullMarked
package io.primacy.election.core.session;

import org.jspecify.annotations.NullMarked;
