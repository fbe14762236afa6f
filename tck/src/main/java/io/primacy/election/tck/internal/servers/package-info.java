/**
 * Runs a store's servers as processes or in containers, and injects faults into them, for {@code
 * ServersHarness} and {@code ContainersHarness}.
 *
 * <p>Start at {@code ServerGroup}. May use {@code wire}.
 */
@NullMarked
package io.primacy.election.tck.internal.servers;

import org.jspecify.annotations.NullMarked;
