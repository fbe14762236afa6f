/** Loads each backend from its own folder, with its own libraries and class loader. */
@NullMarked
package io.primacy.election.node.backends;

import org.jspecify.annotations.NullMarked;
