/**
 * The implementation of the store. Nothing in or below this package is API. Its loggers are named
 * {@code io.primacy.election.kubernetes.CLASS}, so that logging settings do not depend on the
 * layout.
 *
 * <p>This package holds the helpers that its subpackages share, and depends on none of those
 * subpackages. Start at {@code leases}.
 */
@NullMarked
package io.primacy.election.kubernetes.internal;

import org.jspecify.annotations.NullMarked;
