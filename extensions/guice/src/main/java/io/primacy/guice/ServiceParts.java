package io.primacy.guice;

import com.google.inject.Inject;
import com.google.inject.Injector;
import io.primacy.election.Elections;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.LifecycleSettings;
import io.primacy.election.service.ServiceConfig;
import io.primacy.election.service.health.DatabaseConfig;
import io.primacy.election.spi.Environment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Creates every {@link Part} that the application has bound, validates the parts against the
 * configuration, and later builds the {@link ElectionService} from them.
 */
final class ServiceParts {

  private final ServiceConfig config;
  private final Environment environment;
  private final List<Consumer<ElectionService.Builder>> steps = new ArrayList<>();

  @Inject
  ServiceParts(
      Injector injector,
      ServiceConfig config,
      Set<Part> parts,
      Optional<Environment> environment,
      Optional<LifecycleSettings> lifecycle,
      Optional<DatabaseConfig> database) {
    this.config = config;
    this.environment = environment.orElseGet(Environment::system);
    parts.forEach(part -> steps.add(part.create(injector)));
    for (String election : config.candidacies().keySet()) {
      if (!parts.contains(new Part.SoleContender(election))) {
        // work() tells the other candidates about the components added above, plus a set of jobs,
        // which is empty here. A node without components then gives way to a node that has some.
        steps.add(builder -> builder.work(election, Set.of()));
      }
    }
    steps.add(builder -> lifecycle.ifPresent(builder::lifecycle));
    steps.add(builder -> database.ifPresent(builder::database));
    // Validate against a stand-in, so that mistakes are reported without opening the store.
    builder(new DeferredElections(config).elections()).validate();
  }

  /** Opens the store, and returns a service that has not started. */
  ElectionService open() {
    Elections elections = Elections.open(config.elections(), environment);
    try {
      return builder(elections).build();
    } catch (RuntimeException | Error e) {
      elections.close();
      throw e;
    }
  }

  private ElectionService.Builder builder(Elections elections) {
    ElectionService.Builder builder =
        ElectionService.builder(elections).environment(environment).configure(config);
    steps.forEach(step -> step.accept(builder));
    return builder;
  }
}
