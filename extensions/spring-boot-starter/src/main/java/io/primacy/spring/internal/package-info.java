/**
 * The implementation of the starter. Nothing in or below this package is API. Its loggers are named
 * {@code io.primacy.spring.CLASS}, so that logging settings do not depend on the layout.
 *
 * <p>This package holds the helpers that its subpackages share, and uses none of them. Start at
 * {@code lifecycle}.
 */
@NullMarked
package io.primacy.spring.internal;

import org.jspecify.annotations.NullMarked;
