/**
 * The compatibility kit. It tests whether elections are safe and reliable on a store.
 *
 * <p>A vendor extends {@link io.primacy.election.tck.ElectionTck} and implements {@link
 * io.primacy.election.tck.BackendHarness}. {@code docs/internals/spec.md} lists the rules and the
 * classes that contain their tests.
 */
@NullMarked
package io.primacy.election.tck;

import org.jspecify.annotations.NullMarked;
