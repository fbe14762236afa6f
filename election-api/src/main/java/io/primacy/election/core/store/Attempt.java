package io.primacy.election.core.store;

/**
 * The timeout and the retry delay of one attempt to renew the session.
 *
 * @param timeoutNanos how long to wait for the store's response before the next attempt starts
 * @param retryDelayNanos the delay between a failure and the next attempt
 */
public record Attempt(long timeoutNanos, long retryDelayNanos) {}
