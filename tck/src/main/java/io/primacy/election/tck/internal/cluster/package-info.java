/**
 * The fixture of a rule: clients and nodes in a namespace of their own, faults, and the log of what
 * happened.
 *
 * <p>Start at {@code TckCluster}. May use {@code history}, {@code servers} and {@code timing}.
 */
@NullMarked
package io.primacy.election.tck.internal.cluster;

import org.jspecify.annotations.NullMarked;
