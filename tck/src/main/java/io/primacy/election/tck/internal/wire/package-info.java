/**
 * Ports, a TCP proxy and a fuzzer, for the kit and for Primacy's own tests.
 *
 * <p>Start at {@code TcpProxy}. Uses no other internal package.
 */
@NullMarked
package io.primacy.election.tck.internal.wire;

import org.jspecify.annotations.NullMarked;
