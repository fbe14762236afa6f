/**
 * Joins the elections once the application has started, and leaves them when it stops.
 *
 * <p>Start at {@code PrimacyLifecycle}. May use {@code jobs}, {@code locks}, {@code tx}, {@code
 * methods}, {@code annotations} and {@code config}.
 */
@NullMarked
package io.primacy.spring.internal.lifecycle;

import org.jspecify.annotations.NullMarked;
