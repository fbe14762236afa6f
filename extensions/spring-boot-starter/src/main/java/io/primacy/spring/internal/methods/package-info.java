/**
 * Runs a {@code @LeaderOnly} method on the leader, skips or rejects it on a standby, and drains
 * running calls before a handover.
 *
 * <p>Start at {@code LeaderMethods}, which gets each call from {@code LeaderOnlyInterceptor}.
 * {@code LeaderOnlyProcessor} creates the proxies, and {@code LeaderSequence} starts and stops the
 * leader's work in order. {@code LeadershipStage} says which calls run, wait or are refused
 * meanwhile, and {@code RefusedCall} says which refused calls are skipped. May use {@code
 * annotations}.
 */
@NullMarked
package io.primacy.spring.internal.methods;

import org.jspecify.annotations.NullMarked;
