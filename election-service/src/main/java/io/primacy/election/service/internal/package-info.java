/**
 * Internal, and may change in any release: the snapshot of a cluster that the commands, the status
 * page and the actuator show. Start with {@code ClusterSnapshot}. Uses the API with its internal
 * package, and the service.
 */
@NullMarked
package io.primacy.election.service.internal;

import org.jspecify.annotations.NullMarked;
