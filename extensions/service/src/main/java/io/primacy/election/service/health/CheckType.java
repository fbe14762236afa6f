package io.primacy.election.service.health;

import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import java.util.List;
import java.util.function.Function;

/**
 * Describes a built-in type of health check. {@link CheckConfig#types} converts it to the public
 * {@link CheckConfig.Type}.
 *
 * @param name the value of {@code type} in the configuration
 * @param schedule the default schedule
 */
record CheckType(
    String name,
    List<Setting<?>> settings,
    Schedule schedule,
    Function<Settings, HealthCheck> factory) {}
