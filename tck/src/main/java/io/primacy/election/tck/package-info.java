/**
 * The compatibility kit. It tests whether elections are safe and reliable on a store.
 *
 * <p>A vendor extends {@link io.primacy.election.tck.ElectionTck} and gives it a harness: a {@link
 * io.primacy.election.tck.ContainersHarness} for a container image, a {@link
 * io.primacy.election.tck.ServersHarness} for an installed server, or a plain {@link
 * io.primacy.election.tck.BackendHarness} for a store without servers. {@code docs/vendors/spec.md}
 * lists the rules and the classes that contain their tests.
 *
 * <p>To read the implementation, start at {@code TckExtension}, which runs the tests in {@code
 * internal.rules}. The packages below {@code internal} are not API, and can change in any release.
 */
@NullMarked
package io.primacy.election.tck;

import org.jspecify.annotations.NullMarked;
