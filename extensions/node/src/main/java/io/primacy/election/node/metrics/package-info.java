/** The metrics of a node, for Prometheus and JMX. */
@org.jspecify.annotations.NullMarked
package io.primacy.election.node.metrics;
