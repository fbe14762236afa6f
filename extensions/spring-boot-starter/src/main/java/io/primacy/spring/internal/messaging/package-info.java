/**
 * Finds the containers of JMS and Kafka listeners with {@code @LeaderOnly}, and hands them to
 * {@code methods.LeaderListeners}, which runs them only on the leader.
 *
 * <p>Start at {@code ListenerEndpoints}. May use {@code methods} and {@code annotations}.
 */
@NullMarked
package io.primacy.spring.internal.messaging;

import org.jspecify.annotations.NullMarked;
