/** A node's configuration: one HOCON file, validated as a whole. */
@NullMarked
package io.primacy.election.node.config;

import org.jspecify.annotations.NullMarked;
