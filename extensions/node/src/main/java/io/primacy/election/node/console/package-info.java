/** The output of commands and nodes: text, tables, JSON, events and exit codes. */
@NullMarked
package io.primacy.election.node.console;

import org.jspecify.annotations.NullMarked;
