/**
 * Reads the snapshot of a cluster that the commands, the status page and the actuator show. Start
 * with {@code ClusterSnapshot}.
 *
 * <p>This package is internal, and may change in any release. It depends on the election API,
 * including its internal package, and on the service.
 */
@NullMarked
package io.primacy.election.service.internal;

import org.jspecify.annotations.NullMarked;
