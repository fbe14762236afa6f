package io.primacy.election.core.election;

import io.primacy.election.Application;
import io.primacy.election.core.loop.Timer;
import io.primacy.election.core.record.SessionRecord;
import io.primacy.election.core.session.Peers;
import io.primacy.election.core.store.CoreContext;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Reports nodes of other applications in the elections of this node. They share an election by
 * mistake, for example because their names differ only in characters that the name of an election
 * cannot contain. Confined to the event loop, except {@link #report} and {@link #obstacle}.
 */
public final class OtherApplications {

  /**
   * A node of another application that takes part in an election of this node.
   *
   * @param keepsOut whether this node does not campaign because of it, see {@link FirstCampaign}
   */
  private record Found(String election, String node, Application application, boolean keepsOut) {}

  private static final Logger LOG = System.getLogger(OtherApplications.class.getName());

  private static final long REPORT_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Supplier<Optional<Application>> localApplication;
  private final Peers peers;
  private final CoreContext context;
  private final Timer timer;
  private final Map<String, Found> found = new TreeMap<>(); // By election.
  private final Map<Application, Long> reportedAt = new HashMap<>();
  private volatile Optional<String> report = Optional.empty();
  private volatile Optional<String> obstacle = Optional.empty();

  /**
   * @param localApplication the application of this node, if it is known
   */
  public OtherApplications(
      Supplier<Optional<Application>> localApplication, Peers peers, CoreContext context) {
    this.localApplication = localApplication;
    this.peers = peers;
    this.context = context;
    this.timer = context.timer(this::log);
  }

  /**
   * Returns a message that says which other application takes part in an election of this node, and
   * what to do about it.
   */
  public Optional<String> report() {
    return report;
  }

  /** Returns such a message only if the other application keeps this node from campaigning. */
  public Optional<String> obstacle() {
    return obstacle;
  }

  /**
   * Compares this application with those of other nodes in an election.
   *
   * @param nodes the nodes that this node watches
   * @param isKeptOut whether this node does not campaign because of the leader's application
   */
  void check(String election, Set<String> nodes, boolean isKeptOut) {
    Optional<Found> current =
        localApplication.get().flatMap(local -> find(local, election, nodes, isKeptOut));
    Optional<Found> before =
        current.isPresent()
            ? Optional.ofNullable(found.put(election, current.get()))
            : Optional.ofNullable(found.remove(election));
    if (!current.equals(before)) {
      report = found.values().stream().findFirst().map(this::message);
      obstacle = found.values().stream().filter(Found::keepsOut).findFirst().map(this::message);
      log();
    }
  }

  private Optional<Found> find(
      Application local, String election, Set<String> nodes, boolean isKeptOut) {
    return nodes.stream()
        .sorted()
        .flatMap(node ->
            application(node).map(other -> new Found(election, node, other, isKeptOut)).stream())
        .filter(other -> local.differsFrom(other.application()))
        .findFirst();
  }

  private Optional<Application> application(String node) {
    return peers
        .peer(node)
        .session()
        .filter(SessionRecord::open)
        .flatMap(SessionRecord::application);
  }

  /**
   * Logs once an hour per application. A message per election would flood the log, since there can
   * be thousands.
   */
  private void log() {
    long now = context.now();
    reportedAt.values().removeIf(at -> now - at >= REPORT_INTERVAL_NANOS);
    for (Found other : found.values()) {
      if (reportedAt.putIfAbsent(other.application(), now) == null) {
        LOG.log(Level.ERROR, message(other) + ".");
      }
    }
    reportedAt.values().forEach(at -> timer.setNoLaterThan(at + REPORT_INTERVAL_NANOS));
  }

  private String message(Found other) {
    return "Election "
        + other.election()
        + " is shared by two applications, "
        + (other.keepsOut() ? "so this node does not campaign" : "and only one of them works")
        + ": node "
        + other.node()
        + " belongs to "
        + other.application()
        + ", this node to "
        + localApplication.get().map(Application::toString).orElse("another one")
        + ". Stop all instances of one application, and give it another"
        + " primacy.election.namespace. If they share the election on purpose, set"
        + " primacy.election.shared = true";
  }
}
