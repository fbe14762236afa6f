package io.primacy.election.node.config;

import io.primacy.election.ConfigurationException;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.service.LifecycleSettings;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.internal.CheckConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of a node, complete and checked.
 *
 * @param elections the node name, namespace, store and timing
 * @param candidacies one for each election, in file order; may be empty if the file was read for a
 *     command
 * @param checks the health checks
 * @param database the database that the leader must be near, if any
 * @param lifecycle how the node starts and stops its components
 * @param watchdog how a supervisor monitors the node, if it has one
 * @param http where the node answers load balancers, probes and Prometheus, if anywhere
 * @param statistics where the node records renewals and pauses for {@code doctor}, if anywhere
 * @param exec the program that the leader runs with {@code ./primacy exec}
 * @param snapshot the values of the file, for a comparison with a later version
 */
public record NodeConfig(
    ElectionsConfig elections,
    List<CandidacyConfig> candidacies,
    List<CheckConfig> checks,
    Optional<DatabaseConfig> database,
    LifecycleSettings lifecycle,
    WatchdogConfig watchdog,
    Optional<HttpConfig> http,
    Optional<Path> statistics,
    ExecConfig exec,
    ConfigSnapshot snapshot) {

  public NodeConfig {
    candidacies = List.copyOf(candidacies);
    checks = List.copyOf(checks);
  }

  /**
   * Returns the store configuration for a client-only process on this machine, such as an operator
   * command.
   */
  public ElectionsConfig clientConfig() {
    return elections.asClientOnly();
  }

  /** Returns a copy with the given store configuration and program. */
  public NodeConfig with(ElectionsConfig otherElections, ExecConfig otherProgram) {
    return new NodeConfig(
        otherElections,
        candidacies,
        checks,
        database,
        lifecycle,
        watchdog,
        http,
        statistics,
        otherProgram,
        snapshot);
  }

  /**
   * Reads the file again.
   *
   * @throws ConfigurationException listing all problems
   */
  public NodeConfig reload() {
    return snapshot.hasFile() ? read(snapshot.file()) : this;
  }

  /**
   * Reads a file of HOCON or Java properties.
   *
   * @throws ConfigurationException listing all problems
   */
  public static NodeConfig read(Path file) {
    return new NodeConfigReader(file).read();
  }

  /**
   * The configuration of a witness: that of a node without elections.
   *
   * @param elections the node name, namespace, store and timing
   * @param http where the witness serves HTTP, if anywhere
   */
  public record WitnessConfig(ElectionsConfig elections, Optional<HttpConfig> http) {

    /**
     * Reads a file of HOCON or Java properties.
     *
     * @throws ConfigurationException listing all problems
     */
    public static WitnessConfig read(Path file) {
      return new NodeConfigReader(file).readAsWitness();
    }
  }
}
