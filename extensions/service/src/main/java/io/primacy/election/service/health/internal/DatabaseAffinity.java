package io.primacy.election.service.health.internal;

import io.primacy.election.internal.text.FailureText;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.internal.DatabaseAffinity.Decision.ServerStatus;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Keeps the leader close to the primary of a replicated database. Polls each server for its role,
 * and reports whether this node may lead, which requires exactly one writable server, and whether
 * that server is configured as near this node.
 *
 * <p>Each server has its own thread; one event loop owns all state.
 */
public final class DatabaseAffinity implements AutoCloseable {

  /** The name under which the database appears in the list of health checks. */
  public static final String NAME = "database";

  private final DatabaseConfig config;
  private final Environment environment;
  private final EventLoop loop;
  private final Listener listener;
  private final List<Watched> watched;

  // All confined to the loop.
  private Decision decision = Decision.UNKNOWN;
  private Instant since;
  // Whether the previous poll showed that no nearby server was the only primary. This distinguishes
  // a promotion from the discovery of a nearby primary at startup.
  private boolean wasKnownNotNear;
  private boolean isReporting; // Stays set if a report runs out of memory, so that it is repeated.

  private volatile HealthCheck.Status latestStatus; // Written by the loop, read by anyone.

  /** Creates the monitor without contacting any server. */
  public DatabaseAffinity(DatabaseConfig config, Environment environment, Listener listener) {
    this.config = config;
    this.environment = environment;
    this.loop = environment.newLoop("database");
    this.listener = listener;
    this.watched = config.servers().stream().map(Watched::new).toList();
    this.since = now();
    this.latestStatus =
        new HealthCheck.Status(NAME, /* healthy= */ false, decision.describe(statuses()), since);
  }

  /**
   * Reports the database as unavailable until the servers have answered, and starts polling them.
   * Call it once.
   */
  public void start() {
    listener.unavailable(decision.describe(statuses()));
    loop.execute(() -> watched.forEach(each -> each.prober.start()));
  }

  /** Returns the latest result, in the form of a health check. */
  public HealthCheck.Status status() {
    return latestStatus;
  }

  /** Stops polling, without notifying the listener or waiting for a running query. */
  @Override
  public void close() {
    loop.execute(() -> {
      watched.forEach(Watched::close);
      loop.close();
    });
  }

  private List<ServerStatus> statuses() {
    return watched.stream().map(each -> each.status).toList();
  }

  private void decide() {
    Decision before = decision;
    decision = before.next(statuses());
    boolean isRetry = isReporting;
    isReporting = true;
    if (isRetry || decision.gate() != before.gate()) {
      since = now();
      if (decision.gate() == Decision.Gate.OPEN) {
        listener.available();
      } else {
        listener.unavailable(decision.describe(statuses()));
      }
    } else if (keepsFailing()) {
      listener.stillUnavailable(decision.describe(statuses()));
    }
    if (isRetry || decision.near() != before.near()) {
      listener.moved(decision.near());
    }
    if (wasKnownNotNear && decision.near()) {
      listener.promotedNearby();
    }
    wasKnownNotNear =
        !decision.near() && statuses().stream().noneMatch(ServerStatus::isNearButUnknown);
    isReporting = false;
    boolean open = decision.gate() == Decision.Gate.OPEN;
    latestStatus = new HealthCheck.Status(NAME, open, decision.describe(statuses()), since);
  }

  /*
   * Returns whether the database is still unavailable and its reason may be updated. That is false
   * while a server's change of role is unconfirmed, because the reason would contradict the
   * decision.
   */
  private boolean keepsFailing() {
    return decision.gate() != Decision.Gate.OPEN
        && decision.gate() != Decision.Gate.UNKNOWN
        && statuses().stream().allMatch(status -> status.writable().against() == 0);
  }

  private Instant now() {
    return Instant.ofEpochMilli(environment.time().wallMillis());
  }

  /** Polls one server and keeps its status. Confined to the loop. */
  private final class Watched {

    private final Executor executor;
    private final Prober<DatabaseConfig.Role> prober;

    private ServerStatus status;

    Watched(DatabaseConfig.Server server) {
      this.status =
          new ServerStatus(
              server.name(),
              server.near(),
              DampedHealth.UNKNOWN,
              DatabaseConfig.Role.UNREACHABLE,
              "");
      this.executor = environment.newCallbacks("database-" + server.name());
      this.prober =
          new Prober<>(
              server.access()::role,
              config.schedule(),
              loop,
              environment.time(),
              executor,
              this::onResult);
      if (server.access() instanceof DatabaseConfig.Postgresql query) {
        prober.enableNameLookup(NameLookup.hostsOf(query.access().url()), environment);
      } else if (server.access() instanceof DatabaseConfig.Mysql query) {
        prober.enableNameLookup(NameLookup.hostsOf(query.access().url()), environment);
      }
      prober.warnOfTimeouts(
          "the query of the database server '" + server.name() + "'", "primacy.database.timeout");
    }

    private void onResult(Prober.Answer<DatabaseConfig.Role> answer) {
      DatabaseConfig.Role role = answer.value().orElse(DatabaseConfig.Role.UNREACHABLE);
      DampedHealth writable =
          status.writable().after(role == DatabaseConfig.Role.PRIMARY, config.schedule());
      status =
          new ServerStatus(
              status.name(), status.near(), writable, role, FailureText.redact(answer.failure()));
      decide();
    }

    private void close() {
      prober.close();
      Prober.Threads.close(executor);
    }
  }

  /** Receives the decisions. Called on one thread and in order; must return quickly. */
  public interface Listener {

    /** Called when this node may not lead. */
    void unavailable(String reason);

    /** Called with the latest reason for as long as this node may not lead. */
    default void stillUnavailable(String reason) {}

    /** Called when this node may lead, because one server is writable. */
    void available();

    /** Called when it changes whether the writable server is near this node ({@code local}). */
    void moved(boolean local);

    /**
     * Called when a server near this node becomes the only writable one. Not called for a server
     * that already had that role when it was first polled.
     */
    default void promotedNearby() {}
  }

  /**
   * The decision that follows from the roles of all servers.
   *
   * @param gate whether this node may lead
   * @param near whether the only writable server is near this node
   */
  record Decision(Gate gate, boolean near) {

    /** Whether this node may lead, with the reason. */
    enum Gate {
      /** Some servers have not answered yet, and no other is writable. */
      UNKNOWN,
      /** One server is writable. */
      OPEN,
      /** No server is writable, so no node may lead. */
      NONE_WRITABLE,
      /** More than one server is writable, so writes can conflict or get lost. */
      SEVERAL_WRITABLE
    }

    /** The decision before any server has responded. */
    static final Decision UNKNOWN = new Decision(Gate.UNKNOWN, /* near= */ false);

    /**
     * The last known state of a server.
     *
     * @param writable whether the server accepts writes, damped over several polls
     * @param last the role in the last answer
     * @param failure why the server was unreachable; otherwise empty
     */
    record ServerStatus(
        String name,
        boolean near,
        DampedHealth writable,
        DatabaseConfig.Role last,
        String failure) {

      boolean isNearButUnknown() {
        return near && writable.state() == DampedHealth.State.UNKNOWN;
      }

      boolean isPrimaryNow() {
        return writable.isHealthy() && last == DatabaseConfig.Role.PRIMARY;
      }

      @Override
      public String toString() {
        boolean hasResult = writable.state() != DampedHealth.State.UNKNOWN;
        String role = hasResult ? last.name().toLowerCase(Locale.ROOT) : "not seen yet";
        // Keep only the first sentence, because drivers append advice after it.
        String reason = failure.lines().findFirst().orElse("").replaceFirst("\\. .*|\\.$", "");
        return name + " " + role + (reason.isEmpty() ? "" : " (" + reason + ")");
      }
    }

    /**
     * Returns the decision that follows this one. During a switchover, the old primary's damped
     * result changes later than the new one's. So {@code SEVERAL_WRITABLE} begins only if two
     * servers report being the primary at the same time, and then lasts until at most one is
     * writable.
     */
    Decision next(List<ServerStatus> statuses) {
      long writable = statuses.stream().filter(status -> status.writable().isHealthy()).count();
      long primaries = statuses.stream().filter(ServerStatus::isPrimaryNow).count();
      boolean several = writable > 1 && (primaries > 1 || gate == Gate.SEVERAL_WRITABLE);
      boolean unknown =
          statuses.stream().anyMatch(s -> s.writable().state() == DampedHealth.State.UNKNOWN);
      Gate nextGate =
          several
              ? Gate.SEVERAL_WRITABLE
              : writable > 0 ? Gate.OPEN : unknown ? Gate.UNKNOWN : Gate.NONE_WRITABLE;
      boolean isNearWritable =
          statuses.stream().anyMatch(s -> s.near() && s.writable().isHealthy());
      return new Decision(nextGate, nextGate == Gate.OPEN && isNearWritable);
    }

    /** Returns the reason for the decision, for display. */
    String describe(List<ServerStatus> statuses) {
      String roles =
          statuses.stream().map(ServerStatus::toString).collect(Collectors.joining(", "));
      return switch (gate) {
        case OPEN -> roles;
        case UNKNOWN -> "no answer yet: " + roles;
        case NONE_WRITABLE -> "no server is writable: " + roles;
        case SEVERAL_WRITABLE -> "more than one server is writable: " + roles;
      };
    }
  }
}
