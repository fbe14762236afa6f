/**
 * For stores whose voters run inside the nodes: settings, data directory and TLS files of a voter.
 * A backend for a store with separate servers needs none of this, except {@link
 * io.primacy.election.spi.embedded.TlsFiles} if their client uses certificates.
 */
@NullMarked
package io.primacy.election.spi.embedded;

import org.jspecify.annotations.NullMarked;
