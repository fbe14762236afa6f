/**
 * Points a Service at the leader's pod. No election depends on it.
 *
 * <p>Start at {@code LeaderEndpoint}, which carries out the decisions of {@code EndpointRules}. May
 * use {@code leases}, {@code client} and {@code config}.
 */
@NullMarked
package io.primacy.election.kubernetes.internal.endpoint;

import org.jspecify.annotations.NullMarked;
