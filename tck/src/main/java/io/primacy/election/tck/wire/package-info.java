/** Tools for the tests of stores: network faults, and power loss of a server. */
@NullMarked
package io.primacy.election.tck.wire;

import org.jspecify.annotations.NullMarked;
