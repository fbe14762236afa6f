/**
 * The HTTP client for the API server, with TLS and proxies. It sends each request at most once.
 *
 * <p>Start at {@code ApiServer}. May use {@code config}.
 */
@NullMarked
package io.primacy.election.kubernetes.internal.client;

import org.jspecify.annotations.NullMarked;
