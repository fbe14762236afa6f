package io.primacy.election.spi;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Names;
import io.primacy.election.internal.admin.Durations;
import java.time.Duration;

/**
 * The arguments for opening a backend.
 *
 * @param namespace separates the records of one installation from others in the same store
 * @param node the configured name of the node. If only an application name is configured, this is
 *     the application name, which other processes share
 * @param settings the validated settings under {@code election.<provider>.}
 * @param callTimeout the time limit for each call and for closing. It is somewhat longer than the
 *     configured call timeout, so that a slow store can still answer
 * @param lease how long a session lasts without renewal; a store must detect failures in less time
 *     than this
 * @param environment the clock and the timers to use. An {@link Error} in a task of one of its
 *     loops ends all leaderships of the node, so a backend can throw unrecoverable errors there
 * @param clientOnly true for a process other than the node, for example an operator command or the
 *     supervisor: it uses the same records, but must not become a voter of the store and must not
 *     change access rights
 * @param inTest true in an application's test, whose store need not survive a crash
 */
public record BackendContext(
    String namespace,
    String node,
    Settings settings,
    Duration callTimeout,
    Duration lease,
    Environment environment,
    boolean clientOnly,
    boolean inTest) {

  public BackendContext {
    Names.requireValid("namespace", requireNonNull(namespace, "namespace"));
    Names.requireValid("node", requireNonNull(node, "node"));
    requireNonNull(settings, "settings");
    requireFinite(callTimeout, "callTimeout");
    requireFinite(lease, "lease");
    requireNonNull(environment, "environment");
  }

  /** Creates a context with {@code inTest} set to false. */
  public BackendContext(
      String namespace,
      String node,
      Settings settings,
      Duration callTimeout,
      Duration lease,
      Environment environment,
      boolean clientOnly) {
    this(
        namespace,
        node,
        settings,
        callTimeout,
        lease,
        environment,
        clientOnly,
        /* inTest= */ false);
  }

  /** Creates a context for the node itself, with {@code clientOnly} set to false. */
  public BackendContext(
      String namespace,
      String node,
      Settings settings,
      Duration callTimeout,
      Duration lease,
      Environment environment) {
    this(namespace, node, settings, callTimeout, lease, environment, /* clientOnly= */ false);
  }

  /* Stores convert these durations to the units of their client libraries, which would overflow. */
  private static void requireFinite(Duration value, String name) {
    if (requireNonNull(value, name).compareTo(Durations.ENDLESS) > 0) {
      throw new IllegalArgumentException(
          name + " is " + value + ": a store needs a finite one, such as 10 seconds.");
    }
  }
}
