package io.primacy.guice;

import static com.google.inject.name.Names.named;
import static java.util.Objects.requireNonNull;

import com.google.inject.Binder;
import com.google.inject.Inject;
import com.google.inject.Injector;
import com.google.inject.Key;
import com.google.inject.ProvisionException;
import com.google.inject.binder.LinkedBindingBuilder;
import com.google.inject.multibindings.Multibinder;
import io.primacy.election.Contender;
import io.primacy.election.service.Component;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.Schedule;
import java.util.List;
import java.util.Set;

/**
 * Binds the leader's work and the health checks. Like a {@link Multibinder}, it can be used in any
 * number of modules.
 *
 * <pre>{@code
 * PrimacyBinder primacy = PrimacyBinder.newBinder(binder());
 * primacy.addComponent("ledger").to(Journal.class);
 * primacy.addComponent("ledger").to(Listener.class); // Starts last, and stops first.
 * primacy.addHealthCheck("disk").to(DiskSpace.class);
 * }</pre>
 *
 * <p>Each object is created once, when the injector is created, and serves all leaderships. If
 * other classes inject it too, make its class a {@code @Singleton}, or they get a copy that is
 * never started.
 */
public final class PrimacyBinder {

  private final Binder binder;

  private PrimacyBinder(Binder binder) {
    this.binder = binder;
  }

  /** Returns a binder for a module of the same injector as {@link PrimacyModule}. */
  public static PrimacyBinder newBinder(Binder binder) {
    Binder atCaller = binder.skipSources(PrimacyBinder.class);
    atCaller.requestInjection(new RequireModule());
    return new PrimacyBinder(atCaller);
  }

  /**
   * Adds a component, which runs while this node leads an election. Components start in the order
   * in which they were bound, and stop in reverse.
   */
  public LinkedBindingBuilder<Component> addComponent(String election) {
    add(new Part.Components(election));
    return Multibinder.newSetBinder(binder, Component.class, named(election)).addBinding();
  }

  /** Sets a contender, which does the work of an election that has no components. */
  public LinkedBindingBuilder<Contender> setContender(String election) {
    Part.SoleContender part = new Part.SoleContender(election);
    add(part);
    return binder.bind(part.key());
  }

  /**
   * Adds a health check for all elections, on the {@linkplain Schedule#DEFAULT default schedule}.
   */
  public LinkedBindingBuilder<HealthCheck> addHealthCheck(String name) {
    return addHealthCheck(name, Schedule.DEFAULT);
  }

  /**
   * Adds a health check. While it fails, this node does not lead.
   *
   * @param elections the elections that depend on the check; none means all
   */
  public LinkedBindingBuilder<HealthCheck> addHealthCheck(
      String name, Schedule schedule, String... elections) {
    Part.Check part =
        new Part.Check(name, requireNonNull(schedule, "schedule"), Set.copyOf(List.of(elections)));
    add(part);
    return binder.bind(part.key());
  }

  /** Adds an extension, for example metrics. */
  public LinkedBindingBuilder<NodeExtension> addExtension() {
    add(new Part.Extensions());
    return Multibinder.newSetBinder(binder, NodeExtension.class).addBinding();
  }

  private void add(Part part) {
    Multibinder.newSetBinder(binder, Part.class).addBinding().toInstance(part);
  }

  /**
   * Fails the creation of an injector that has no {@link PrimacyModule}, in which the bound work
   * would silently never run.
   */
  static final class RequireModule {

    @Inject
    void check(Injector injector) {
      // Unlike getExistingBinding, this does not include the bindings of a parent.
      if (!injector.getBindings().containsKey(Key.get(ServiceParts.class))) {
        throw new ProvisionException(
            "PrimacyBinder needs a PrimacyModule in the same injector. Install one, and do not"
                + " separate the two with a child injector or a private module.");
      }
    }
  }
}
