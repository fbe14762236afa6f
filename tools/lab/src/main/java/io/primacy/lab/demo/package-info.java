/**
 * The command {@code demo}: nine scenarios with two nodes, one ledger and a coordination service.
 */
@NullMarked
package io.primacy.lab.demo;

import org.jspecify.annotations.NullMarked;
