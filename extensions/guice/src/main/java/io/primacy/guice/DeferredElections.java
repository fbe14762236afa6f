package io.primacy.guice;

import static java.util.Objects.requireNonNull;

import com.google.inject.Inject;
import io.primacy.election.ElectionObserver;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.FencingToken;
import io.primacy.election.LeaderElection;
import io.primacy.election.Locks;
import io.primacy.election.Names;
import io.primacy.election.service.ServiceConfig;
import io.primacy.election.spi.Registration;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for an {@link Elections} instance that is not open yet. Opening it connects to the
 * store, but Guice needs an object to inject long before that.
 *
 * <p>The stand-ins are dynamic proxies, because a hand-written wrapper would silently fail to
 * forward any default method that is added to the interfaces.
 */
final class DeferredElections {

  /** Handles a call before the elections are open. Returns null if the call needs the store. */
  private interface EarlyCall {
    @Nullable Object answer(String method, Object[] arguments);
  }

  private final ElectionsConfig config;
  private final CompletableFuture<Elections> opened = new CompletableFuture<>();
  private final Map<String, LeaderElection> electionProxies = new ConcurrentHashMap<>();
  private final Map<String, Locks> locksProxies = new ConcurrentHashMap<>();

  @Inject
  DeferredElections(ServiceConfig config) {
    this.config = config.elections();
  }

  /** Makes the calls that were deferred, and forwards all later ones. */
  void connect(Elections real) {
    opened.complete(real);
  }

  Elections elections() {
    return proxy(
        Elections.class,
        real -> real,
        (method, arguments) ->
            switch (method) {
              case "config" -> config;
              case "node" -> config.node();
              case "election" ->
                  electionProxies.computeIfAbsent((String) arguments[0], this::newElectionProxy);
              case "locks" ->
                  locksProxies.computeIfAbsent((String) arguments[0], this::newLocksProxy);
              case "failed" -> opened.thenCompose(Elections::failed);
              default -> null;
            });
  }

  private LeaderElection newElectionProxy(String name) {
    Names.requireValid("election", name);
    return proxy(
        LeaderElection.class,
        real -> real.election(name),
        (method, arguments) ->
            switch (method) {
              case "name" -> name;
              case "leadership", "view" -> Optional.empty();
              case "observe" -> observe(name, (ElectionObserver) requireNonNull(arguments[0]));
              case "raiseAbove" ->
                  opened.thenCompose(
                      real -> real.election(name).raiseAbove((FencingToken) arguments[0]));
              default -> null;
            });
  }

  private Registration observe(String election, ElectionObserver observer) {
    AtomicBoolean cancelled = new AtomicBoolean();
    CompletableFuture<Registration> registration =
        opened.thenApply(
            real -> cancelled.get() ? () -> {} : real.election(election).observe(observer));
    return () -> {
      cancelled.set(true);
      registration.thenAccept(Registration::close);
    };
  }

  private Locks newLocksProxy(String name) {
    Names.requireValid("lock set", name);
    return proxy(
        Locks.class,
        real -> real.locks(name),
        (method, arguments) -> method.equals("name") ? name : null);
  }

  /** Creates a proxy whose calls go to {@code early} until {@link #connect}, then to the target. */
  @SuppressWarnings("ReferenceEquality") // A proxy is equal only to itself.
  private <T> T proxy(Class<T> type, Function<Elections, T> target, EarlyCall early) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getDeclaringClass() == Object.class) {
            return switch (method.getName()) {
              case "equals" -> proxy == arguments[0];
              case "hashCode" -> System.identityHashCode(proxy);
              default -> type.getSimpleName() + " of " + config.node();
            };
          }
          if (opened.isDone()) {
            return forward(target.apply(opened.join()), method, arguments);
          }
          return Optional.ofNullable(early.answer(method.getName(), arguments))
              .orElseThrow(() -> notStarted(type.getSimpleName() + "." + method.getName()));
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private @Nullable Object forward(Object target, Method method, Object[] arguments)
      throws Throwable {
    Object result;
    try {
      result = method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
    // The same name must give the same object before and after the start.
    if (result instanceof LeaderElection election) {
      return electionProxies.getOrDefault(election.name(), election);
    }
    return result instanceof Locks set ? locksProxies.getOrDefault(set.name(), set) : result;
  }

  static IllegalStateException notStarted(String method) {
    return new IllegalStateException(
        method
            + "() needs the store, which is not open. Call PrimacyService.start() first, after the injector has been created.");
  }
}
