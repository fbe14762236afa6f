package io.primacy.election.internal;

import io.primacy.election.spi.ElectionBackend;
import java.util.Optional;

/**
 * The backends of one configuration as their providers opened them, without the translations of a
 * move.
 *
 * @param oldStore that of {@code move-from}
 */
public record RawBackends(ElectionBackend store, Optional<ElectionBackend> oldStore) {}
