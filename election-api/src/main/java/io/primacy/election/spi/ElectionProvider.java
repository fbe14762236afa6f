package io.primacy.election.spi;

import io.primacy.election.spi.ElectionBackend.WriteOutcome;
import java.util.List;
import java.util.Set;

/**
 * The entry point of a store for elections. Found by {@link java.util.ServiceLoader}.
 *
 * <p>The constructor must be cheap and have no side effects; everything that can fail belongs in
 * {@link #open}. A configuration selects a provider by its {@link #name} only.
 */
public interface ElectionProvider {

  /**
   * Returns the name of the store in the configuration, in lower case: for example {@code raft}.
   */
  String name();

  /**
   * Returns the settings under {@code election.<name>.}. Other keys are refused before {@link
   * #open} is called.
   */
  List<Setting<?>> settings();

  /**
   * Returns the addresses of the store's servers or voters that the settings name, each once, as
   * {@code host:port}. The {@code doctor} command counts them to tell how many servers may fail.
   * Empty if the store has no servers or the settings do not name them.
   */
  default Set<String> servers(Settings settings) {
    return Set.of();
  }

  /** Returns the optional guarantees that this store gives. */
  Set<Capability> capabilities();

  /**
   * Opens a backend without waiting for the store. An unavailable store is not an error here;
   * writes are {@link WriteOutcome.Unknown} until it answers.
   *
   * <p>Called on the thread that opens the elections, never on an event loop.
   *
   * @throws BackendException if the backend cannot work with this configuration, even later
   */
  ElectionBackend open(BackendContext context);
}
