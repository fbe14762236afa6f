package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.Setting;
import io.primacy.election.spi.Settings;
import io.primacy.election.spi.jdbc.JdbcLogin;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;

/**
 * Where a store gets its login from. The user and the password in the settings override those of
 * the application.
 *
 * @param application reads the login of the application; if empty, the URL setting is used
 */
public record LoginSettings(
    Setting<String> url,
    Setting<String> user,
    Setting<String> password,
    Optional<Supplier<JdbcLogin>> application) {

  /** Returns the login settings, followed by the store's other settings. */
  public List<Setting<?>> with(Setting<?>... others) {
    List<Setting<?>> all = new ArrayList<>();
    if (application.isEmpty()) {
      all.add(url);
    }
    all.addAll(List.of(user, password));
    all.addAll(List.of(others));
    return List.copyOf(all);
  }

  /** Builds the login afresh, because the application may have changed its password. */
  public JdbcLogin login(Settings settings) {
    JdbcLogin login =
        application
            .map(Supplier::get)
            .orElseGet(() -> new JdbcLogin(settings.get(url), new Properties()));
    // JdbcLogin.with modifies the login in place.
    settings.find(user).ifPresent(name -> login.with("user", name));
    settings.find(password).ifPresent(secret -> login.with("password", secret));
    return login;
  }
}
