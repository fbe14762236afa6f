package io.primacy.election.node.run;

import io.primacy.election.Candidacy;
import io.primacy.election.ConfigurationException;
import io.primacy.election.node.config.CandidacyConfig;
import io.primacy.election.node.config.ConfigChange;
import io.primacy.election.node.config.NodeConfig;
import io.primacy.election.node.console.EventSink;
import io.primacy.election.node.console.NodeEvents;
import io.primacy.election.service.ElectionService;
import java.util.function.UnaryOperator;

/**
 * Reads the configuration file again and applies it completely. If the file contains an error or a
 * change that requires a restart, nothing changes. Reports the result as one event.
 */
public final class ConfigReload implements Runnable {

  private final ElectionService service;
  private final EventSink events;
  private final UnaryOperator<Candidacy> adjust;
  private NodeConfig current; // Guarded by this.

  ConfigReload(NodeConfig config, ElectionService service, EventSink events) {
    this(config, service, events, UnaryOperator.identity());
  }

  /**
   * Creates a reload that adjusts each candidacy before publishing it.
   *
   * @param adjust turns a configured candidacy into the one that the node publishes
   */
  ConfigReload(
      NodeConfig config,
      ElectionService service,
      EventSink events,
      UnaryOperator<Candidacy> adjust) {
    this.adjust = adjust;
    this.current = config;
    this.service = service;
    this.events = events;
  }

  @Override
  public synchronized void run() {
    try {
      NodeConfig next = current.reload();
      ConfigChange change = ConfigChange.between(current, next);
      apply(change);
      current = next;
      events.accept(NodeEvents.reloaded(change.descriptions()));
    } catch (ConfigurationException e) {
      events.accept(NodeEvents.notReloaded(e.problems()));
    }
  }

  private void apply(ConfigChange change) {
    service.configure(change.lifecycle());
    change.candidacies().forEach(this::publish);
  }

  /** Adjusts and publishes the current candidacies again, without reading the file. */
  synchronized void refresh() {
    current.candidacies().forEach(this::publish);
  }

  private void publish(CandidacyConfig configured) {
    service.configure(configured.election(), adjust.apply(configured.candidacy()));
  }
}
