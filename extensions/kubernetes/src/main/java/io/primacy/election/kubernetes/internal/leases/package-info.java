/**
 * Reads, writes and watches records in Lease objects, and keeps their versions increasing after
 * etcd was restored. A Lease object is only a container here: the lease of a node's session is
 * renewed in {@code core.session}.
 *
 * <p>Start at {@code LeaseRecords}, or at {@code KubernetesRecovery} for restores. May use {@code
 * client} and {@code config}.
 */
@NullMarked
package io.primacy.election.kubernetes.internal.leases;

import org.jspecify.annotations.NullMarked;
