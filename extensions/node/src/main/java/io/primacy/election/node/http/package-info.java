/** The HTTP endpoints for load balancers, probes and Prometheus. */
@org.jspecify.annotations.NullMarked
package io.primacy.election.node.http;
