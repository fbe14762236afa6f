/**
 * Leader election for services: the API for applications.
 *
 * <p>Start with {@link io.primacy.election.Elections}. {@link io.primacy.election.LeaderElection}
 * is one election, and {@link io.primacy.election.Leadership} one leadership of this node.
 */
@NullMarked
package io.primacy.election;

import org.jspecify.annotations.NullMarked;
