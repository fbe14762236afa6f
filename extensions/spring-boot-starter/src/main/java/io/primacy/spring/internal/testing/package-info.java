/**
 * Recognizes an application's tests and mocked beans, and lets a test wait for the leader's work.
 *
 * <p>Start at {@code SpringTest}. Uses no other internal package.
 */
@NullMarked
package io.primacy.spring.internal.testing;

import org.jspecify.annotations.NullMarked;
