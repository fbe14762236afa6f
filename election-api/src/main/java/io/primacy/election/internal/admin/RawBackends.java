package io.primacy.election.internal.admin;

import io.primacy.election.spi.ElectionBackend;
import java.util.Optional;

/**
 * The backends of one configuration as their providers opened them, without the wrapper that
 * redirects calls during a move between stores.
 *
 * @param store the backend of the configured store
 * @param oldStore the backend of the store in {@code move-from}, if a move is configured
 */
public record RawBackends(ElectionBackend store, Optional<ElectionBackend> oldStore) {}
