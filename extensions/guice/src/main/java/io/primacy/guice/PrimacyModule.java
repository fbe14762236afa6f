package io.primacy.guice;

import static com.google.inject.multibindings.OptionalBinder.newOptionalBinder;
import static com.google.inject.name.Names.named;
import static java.util.Objects.requireNonNull;

import com.google.inject.AbstractModule;
import com.google.inject.Key;
import com.google.inject.Provider;
import com.google.inject.Provides;
import com.google.inject.Singleton;
import com.google.inject.multibindings.Multibinder;
import io.primacy.election.ConfigurationException;
import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.service.LifecycleSettings;
import io.primacy.election.service.ServiceConfig;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import java.util.Map;
import java.util.Optional;

/**
 * Binds {@link PrimacyService}, {@link Elections}, {@link ServiceConfig}, and a {@code @Named}
 * {@link LeaderElection} for each configured election.
 *
 * <pre>{@code
 * Injector injector = Guice.createInjector(new PrimacyModule(properties), new LedgerModule());
 * try (PrimacyService primacy = injector.getInstance(PrimacyService.class)) {
 *   primacy.start();
 *   // Runs until the process is stopped, or the elections fail for good.
 *   throw injector.getInstance(Elections.class).failed().toCompletableFuture().join();
 * }
 * }</pre>
 *
 * <p>Creating the injector checks the settings and the bindings, but contacts no store.
 *
 * <p>The module also uses these types if the application binds them: an {@link ElectionProvider},
 * which replaces the configured store, an {@link Environment}, {@link LifecycleSettings} and a
 * {@link DatabaseConfig}. It is an error to bind one of the last two and also configure its
 * section, {@code primacy.lifecycle} or {@code primacy.database}.
 */
public final class PrimacyModule extends AbstractModule {

  private final Map<?, ?> settings;

  /**
   * Creates the module. The settings are read while the injector is created.
   *
   * @param settings properties or nested maps, see {@link ServiceConfig#parse(Map)}
   */
  public PrimacyModule(Map<?, ?> settings) {
    this.settings = requireNonNull(settings, "settings");
  }

  @Override
  protected void configure() {
    newOptionalBinder(binder(), ElectionProvider.class);
    newOptionalBinder(binder(), Environment.class);
    newOptionalBinder(binder(), LifecycleSettings.class);
    newOptionalBinder(binder(), DatabaseConfig.class);
    Multibinder.newSetBinder(binder(), Part.class);
    bind(DeferredElections.class).in(Singleton.class);
    bind(PrimacyService.class).in(Singleton.class);
    // Create the parts eagerly in every Guice stage, so that a mistake shows up at startup rather
    // than at the first failover.
    bind(ServiceParts.class).asEagerSingleton();
    try {
      ServiceConfig.electionNames(settings).forEach(this::bindElection);
      // Validate the candidacies now. An invalid election name gets no binding, and Guice would
      // report only that missing binding, without ever calling config() to reveal the cause.
      ServiceConfig.parseCandidacies(settings);
    } catch (ConfigurationException e) {
      e.problems().forEach(problem -> addError("%s", problem));
    }
  }

  private void bindElection(String name) {
    Provider<Elections> elections = getProvider(Elections.class);
    Provider<LeaderElection> election = () -> elections.get().election(name);
    bind(Key.get(LeaderElection.class, named(name))).toProvider(election).in(Singleton.class);
  }

  @Provides
  @Singleton
  ServiceConfig config(Optional<ElectionProvider> store) {
    return store
        .map(bound -> ServiceConfig.parse(settings, bound))
        .orElseGet(() -> ServiceConfig.parse(settings));
  }

  @Provides
  @Singleton
  static Elections elections(DeferredElections deferred) {
    return deferred.elections();
  }
}
