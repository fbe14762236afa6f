package io.primacy.election.node.console;

import io.primacy.election.EndReason;
import io.primacy.election.internal.text.Plural;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Creates the events of a node or a witness. Each factory's comment states what its event reports.
 */
public final class NodeEvents {

  static final String STARTED = "started";

  private NodeEvents() {}

  /** The node has started. */
  public static NodeEvent started(String namespace, String provider, long pid) {
    return NodeEvent.of(
            STARTED,
            "started in namespace " + namespace + " on " + provider + " (process " + pid + ")")
        .with("namespace", namespace)
        .with("provider", provider)
        .with("pid", pid);
  }

  /** A candidacy is recorded in the store. */
  public static NodeEvent candidacyRecorded(
      String election, int priority, boolean eligible, long incarnation) {
    return NodeEvent.of(
            "candidate",
            "is a candidate in "
                + election
                + " with priority "
                + priority
                + ", session "
                + incarnation
                + (eligible ? "" : ", not eligible"))
        .with("election", election)
        .with("priority", priority)
        .with("eligible", eligible)
        .with("incarnation", incarnation);
  }

  /** This node leads. */
  public static NodeEvent leads(String election, long token) {
    return NodeEvent.of("leads", "leads " + election + " with token " + token)
        .with("election", election)
        .with("token", token);
  }

  /** This node no longer leads. */
  public static NodeEvent ended(String election, long token, EndReason endReason) {
    String reason = endReason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return NodeEvent.of(
            "ended", "no longer leads " + election + " with token " + token + ": " + reason)
        .with("election", election)
        .with("token", token)
        .with("reason", reason);
  }

  /** The record names a new leader, or none. */
  public static NodeEvent leaderSeen(
      String election, @Nullable String leader, @Nullable Long token) {
    return NodeEvent.of(
            "leader",
            leader == null
                ? "sees no leader of " + election
                : "sees " + leader + " lead " + election + " with token " + token)
        .with("election", election)
        .with("leader", leader)
        .with("token", token);
  }

  /** A health check has no result yet. That keeps this node from leading, as a failure does. */
  public static NodeEvent checkPending(String check, String reason) {
    return NodeEvent.of(
            "check-failed", "waits for the first result of health check '" + check + "'")
        .asRoutine()
        .with("check", check)
        .with("reason", reason);
  }

  /** A health check keeps this node from leading. */
  public static NodeEvent checkFailed(String check, String reason) {
    return NodeEvent.of("check-failed", "health check '" + check + "' failed: " + reason)
        .with("check", check)
        .with("reason", reason);
  }

  /** A health check lets this node lead. */
  public static NodeEvent checkPassed(String check) {
    return NodeEvent.of("check-passed", "health check '" + check + "' passed").with("check", check);
  }

  /** The writable database is now near this node, or no longer. */
  public static NodeEvent nearDatabase(boolean near, int boost) {
    return NodeEvent.of(
            "near-database",
            near
                ? "is near the writable database: priority + " + boost
                : "is no longer near the writable database")
        .with("near", near)
        .with("boost", boost);
  }

  /**
   * This node was started with {@code primacy run} and does no work, but competes with an
   * application for the leadership.
   */
  public static NodeEvent blocksApplication(String election, String application) {
    return NodeEvent.of(
            "blocks-application",
            "WARNING: does no work, but competes for "
                + election
                + " with "
                + application
                + ". No work is done while this node leads, so stop it. 'primacy status' and"
                + " 'primacy serve' show elections without joining them")
        .with("election", election)
        .with("application", application);
  }

  /** A witness has reached a majority of the voters. */
  public static NodeEvent votes() {
    return NodeEvent.of("votes", "votes: a majority of the voters works");
  }

  /** A node cannot become a candidate, or a witness cannot vote, at the moment. */
  public static NodeEvent waiting(String reason) {
    return NodeEvent.of("waiting", "cannot take part yet. " + reason).with("reason", reason);
  }

  /** A witness stops. */
  public static NodeEvent stopsVoting() {
    return NodeEvent.of("closing", "stops voting");
  }

  /** The configuration was reloaded. */
  public static NodeEvent reloaded(List<String> changes) {
    return NodeEvent.of(
            "reloaded",
            "reloaded its configuration: "
                + (changes.isEmpty() ? "no changes" : String.join("; ", changes)))
        .with("changes", changes);
  }

  /** The new configuration was rejected. */
  public static NodeEvent notReloaded(List<String> problems) {
    return NodeEvent.of(
            "not-reloaded",
            "rejected the new configuration and keeps the old one. " + String.join(" ", problems))
        .with("problems", problems);
  }

  /** The supervisor is dead. */
  public static NodeEvent supervisorDied() {
    return NodeEvent.of("supervisor-died", "stops because its supervisor is dead");
  }

  /** The node stops its work and hands over. */
  public static NodeEvent closing() {
    return NodeEvent.of("closing", "stops its work and hands over");
  }

  /** The node has stopped. */
  public static NodeEvent closed() {
    return NodeEvent.of("closed", "closed");
  }

  /** Nobody read the output for a long time, so some events were dropped. */
  public static NodeEvent dropped(int count) {
    return NodeEvent.of(
            "events-dropped",
            Plural.of(count, "event was", "events were")
                + " not printed, because nobody read the output")
        .with("count", count);
  }

  /** The HTTP port is open. */
  public static NodeEvent httpStarted(String address) {
    return NodeEvent.of("http", "serves HTTP at http://" + address).with("address", address);
  }

  /** {@code exec --once} has finished, but the process keeps running to close its session. */
  public static NodeEvent waitingToCloseSession(long timeoutMillis) {
    return NodeEvent.of(
            "staying",
            "stays for up to "
                + timeoutMillis / 1000
                + " s to close its session, because the store is unavailable or is being recovered."
                + " After a database failover, an open session would keep all applications in this"
                + " store from electing a leader. SIGTERM or Ctrl-C ends the wait")
        .with("limitMillis", timeoutMillis);
  }

  /** {@code exec --once} has given up trying to close its session. */
  public static NodeEvent sessionLeftOpen() {
    return NodeEvent.of(
        "session-left-open",
        "could not close its session. If the database has failed over, its recovery may need an operator: see 'primacy status'");
  }
}
