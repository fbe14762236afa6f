/**
 * A cluster for tests, the demo and benchmarks: node processes and a coordination service on this
 * machine or in containers, with fault injection and a ledger that records which appends of which
 * leader were accepted.
 */
@NullMarked
package io.primacy.lab.cluster;

import org.jspecify.annotations.NullMarked;
