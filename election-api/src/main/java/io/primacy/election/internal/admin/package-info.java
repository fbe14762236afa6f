/**
 * What the service, the node and the starter need from the election beyond its API, and the helpers
 * that they share with it. Start at {@code Internals}.
 *
 * <p>This package is not API, and can change at any time.
 */
@NullMarked
package io.primacy.election.internal.admin;

import org.jspecify.annotations.NullMarked;
