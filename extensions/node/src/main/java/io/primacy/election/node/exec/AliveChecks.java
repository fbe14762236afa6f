package io.primacy.election.node.exec;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.internal.CheckConfig;
import java.io.IOException;

/** Creates the liveness check that {@code primacy.exec.alive} configures. */
final class AliveChecks {

  /** Thrown if the check itself could not start, which says nothing about the program. */
  static final class NotRunException extends Exception {
    private static final long serialVersionUID = 1L;

    NotRunException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private AliveChecks() {}

  static NamedCheck open(CheckConfig config) {
    NamedCheck named = config.open();
    return config.type().name().equals("script")
        ? new NamedCheck(named.name(), named.elections(), named.schedule(), script(named.check()))
        : named;
  }

  private static HealthCheck script(HealthCheck script) {
    return timeout -> {
      try {
        return script.check(timeout);
      } catch (IOException e) {
        throw new NotRunException(e);
      }
    };
  }
}
