/**
 * Answers an HTTP request with 503 if it needs the leader and has reached a standby.
 *
 * <p>Start at {@code StandbyResponse}. Uses no other internal package.
 */
@NullMarked
package io.primacy.spring.internal.web;

import org.jspecify.annotations.NullMarked;
