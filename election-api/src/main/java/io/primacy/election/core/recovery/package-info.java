/**
 * Makes a store usable again after a failover or restore that may have lost writes.
 *
 * <p>Start at {@code RecoveryRules}, whose decisions {@code Recovery} executes. {@code RaiseRules}
 * covers the promotion of a database standby that appears to have lost nothing.
 *
 * <p>Internal. May use {@code loop}, {@code record}, {@code safety}, {@code store} and {@code
 * move}.
 */
@NullMarked
package io.primacy.election.core.recovery;

import org.jspecify.annotations.NullMarked;
