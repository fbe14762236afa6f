/** A node's configuration: one file of HOCON or Java properties, validated as a whole. */
@NullMarked
package io.primacy.election.node.config;

import org.jspecify.annotations.NullMarked;
