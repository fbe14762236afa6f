package io.primacy.guice;

import static com.google.inject.name.Names.named;

import com.google.inject.Injector;
import com.google.inject.Key;
import io.primacy.election.Contender;
import io.primacy.election.service.Component;
import io.primacy.election.service.ElectionService;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.NamedCheck;
import io.primacy.election.service.health.Schedule;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A note that the application has bound something through {@link PrimacyBinder}, such as a health
 * check. {@link ServiceParts} uses these notes to find the bound objects and add them to the
 * service.
 *
 * <p>Parts are records, so Guice's set binder drops duplicates. If {@code Modules.override} binds a
 * contender or a check again, the replacement is therefore added only once.
 */
sealed interface Part {

  /** Creates the bound objects, and returns the step that adds them to a service. */
  Consumer<ElectionService.Builder> create(Injector injector);

  record Components(String election) implements Part {

    @Override
    public Consumer<ElectionService.Builder> create(Injector injector) {
      Set<Component> components = injector.getInstance(new Key<Set<Component>>(named(election)) {});
      return builder -> builder.components(election, components.toArray(Component[]::new));
    }
  }

  record SoleContender(String election) implements Part {

    Key<Contender> key() {
      return Key.get(Contender.class, named(election));
    }

    @Override
    public Consumer<ElectionService.Builder> create(Injector injector) {
      Contender contender = injector.getInstance(key());
      return builder -> builder.contender(election, contender);
    }
  }

  record Check(String name, Schedule schedule, Set<String> elections) implements Part {

    Key<HealthCheck> key() {
      return Key.get(HealthCheck.class, named(name));
    }

    @Override
    public Consumer<ElectionService.Builder> create(Injector injector) {
      NamedCheck check = new NamedCheck(name, elections, schedule, injector.getInstance(key()));
      return builder -> builder.healthCheck(check);
    }
  }

  record Extensions() implements Part {

    @Override
    public Consumer<ElectionService.Builder> create(Injector injector) {
      Set<NodeExtension> extensions = injector.getInstance(new Key<Set<NodeExtension>>() {});
      return builder -> extensions.forEach(builder::extension);
    }
  }
}
