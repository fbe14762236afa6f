/**
 * The interface for stores. A store for elections implements {@link
 * io.primacy.election.spi.ElectionProvider} and {@link io.primacy.election.spi.ElectionBackend}.
 *
 * <p>{@code docs/internals/spec.md} contains the rules, and the compatibility kit tests them;
 * {@code docs/internals/write-a-store.md} is a tutorial. A store uses only this package and the
 * value types of {@code io.primacy.election}.
 */
@NullMarked
package io.primacy.election.spi;

import org.jspecify.annotations.NullMarked;
