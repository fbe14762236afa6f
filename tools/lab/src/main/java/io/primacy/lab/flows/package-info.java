/**
 * The example of docs/develop/shards.md. Start reading at {@link io.primacy.lab.flows.FlowNode}.
 */
@NullMarked
package io.primacy.lab.flows;

import org.jspecify.annotations.NullMarked;
