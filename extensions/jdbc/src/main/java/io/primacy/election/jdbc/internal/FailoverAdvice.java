package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.StoreRecovery.Policy;

/**
 * Builds the warning that explains when a failover to an asynchronous replica will need an
 * operator.
 */
public final class FailoverAdvice {

  private static final String ACCEPT = "'primacy accept --reason old-server-stopped'.";

  private FailoverAdvice() {}

  /**
   * Returns the advice for the configured recovery policy, as complete sentences. The caller first
   * says that a failover can lose commits, and afterwards how to replicate synchronously.
   *
   * @param store the store's name in the settings
   */
  public static String of(String store, BackendContext context, Primary<?> primary) {
    return "Nodes must then recover the store, which takes one lease. "
        + switch (context.settings().get(Policy.SETTING)) {
          case ALWAYS -> "To avoid the wait, replicate synchronously.";
          case MANUAL ->
              "The setting recovery is manual, so nobody leads until you run "
                  + ACCEPT
                  + " To lose no commits, replicate synchronously.";
          case WHEN_SAFE -> adviceForWhenSafePolicy(store, primary.loginsByAddress().size());
        };
  }

  private static String adviceForWhenSafePolicy(String store, int hosts) {
    // Nodes recover by themselves only if no leader can remain on the old primary: either every
    // application instance has moved over, or they can reach that server and find it read-only.
    String situation =
        hosts == 1
            ? "Behind one address they cannot see the old primary, so if any instance is lost or"
                + " restarted during a failover or switchover, nobody leads until you run "
                + ACCEPT
                + " You can list all hosts in the URL, which helps once the old primary is"
                + " back as a replica; "
            : "If an instance is lost or restarted during the failover, nobody leads until the old"
                + " primary is back as a replica, or you run "
                + ACCEPT
                + " You can ";
    return situation
        + "set primacy.election.%s.recovery = always, if the old primary is certain to be fenced; or"
            .formatted(store)
        + " replicate synchronously.";
  }
}
