package io.primacy.election.core.store;

/**
 * The timeout and the retry delay of one attempt to renew the session.
 *
 * @param waitNanos until the next attempt, if the store does not answer
 * @param pauseNanos from a failure until the next attempt
 */
public record Attempt(long waitNanos, long pauseNanos) {}
