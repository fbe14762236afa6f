package io.primacy.election.service.health.internal;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The configuration of one health check.
 *
 * @param name the name that operators see
 * @param type the type of the check
 * @param elections the elections that depend on the check; empty for all
 * @param schedule when the check runs
 * @param settings the validated values of the type's settings
 */
public record CheckConfig(
    String name, Type type, Set<String> elections, Schedule schedule, Settings settings) {

  /** Returns the types of check that a configuration can name. */
  public static List<Type> types() {
    return List.of(
        JdbcCheck.TYPE,
        TcpCheck.TYPE,
        HttpCheck.TYPE,
        DiskCheck.TYPE,
        ClockCheck.TYPE,
        NtpCheck.TYPE,
        StallCheck.TYPE,
        ScriptCheck.TYPE);
  }

  /** Creates the check. */
  public NamedCheck open() {
    return new NamedCheck(name, elections, schedule, type.maker().apply(settings));
  }

  /**
   * A type of health check.
   *
   * @param name the value of {@code type} in the configuration
   * @param settings the settings of this type
   * @param schedule the default schedule
   * @param maker creates a check, which must be closed
   */
  public record Type(
      String name,
      List<Setting<?>> settings,
      Schedule schedule,
      Function<Settings, HealthCheck> maker) {

    public Type {
      settings = List.copyOf(settings);
    }

    @Override
    public String toString() {
      return name;
    }
  }
}
