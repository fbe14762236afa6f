package io.primacy.spring.internal.lifecycle;

import io.primacy.election.Elections;
import io.primacy.election.LeaderElection;
import io.primacy.election.Locks;
import io.primacy.spring.internal.locks.TransactionalLocks;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Lets the {@link Elections} and {@link LeaderElection} beans survive a restart of the application
 * context. Each start opens new elections: a CRaC checkpoint must not contain connections, and
 * processes restored from the same checkpoint must not share a session or a run id. The beans are
 * therefore dynamic proxies, which forward each call to the current elections.
 */
final class RestartableElections implements InvocationHandler {

  private static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.support.TransactionSynchronizationManager",
          RestartableElections.class.getClassLoader());

  private static final Set<String> CLOSING_METHODS =
      Set.of("leaveElections", "close", "closeAsync");

  private final Supplier<Elections> opener;
  private final Map<String, LeaderElection> electionProxies = new ConcurrentHashMap<>();
  private final Map<String, Locks> locksProxies = new ConcurrentHashMap<>();
  private volatile Elections delegate;
  private volatile boolean hasEnded;

  private RestartableElections(Supplier<Elections> opener) {
    this.opener = opener;
    this.delegate = opener.get();
  }

  static Elections open(Supplier<Elections> opener) {
    return proxy(Elections.class, new RestartableElections(opener));
  }

  /** Opens new elections if the current ones were left or closed. */
  static void reopen(Elections closed) {
    if (!Proxy.isProxyClass(closed.getClass())
        || !(Proxy.getInvocationHandler(closed) instanceof RestartableElections handler)) {
      throw new IllegalStateException(
          "Primacy cannot start again, because its bean Elections was replaced by "
              + closed.getClass().getName()
              + ". Restart the application.");
    }
    if (handler.hasEnded) {
      handler.delegate.close();
      handler.delegate = handler.opener.get();
      handler.hasEnded = false;
    }
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    if (CLOSING_METHODS.contains(method.getName())) {
      hasEnded = true;
    }
    Object result = forward(proxy, delegate, method, arguments);
    if (result instanceof Locks set) {
      return locksProxies.computeIfAbsent(set.name(), this::newLocksProxy);
    }
    return result instanceof LeaderElection election
        ? electionProxies.computeIfAbsent(election.name(), this::newElectionProxy)
        : result;
  }

  private LeaderElection newElectionProxy(String name) {
    return proxy(
        LeaderElection.class,
        (proxy, method, arguments) -> forward(proxy, delegate.election(name), method, arguments));
  }

  private Locks newLocksProxy(String name) {
    Locks set =
        proxy(
            Locks.class,
            (proxy, method, arguments) -> forward(proxy, delegate.locks(name), method, arguments));
    return HAS_TRANSACTIONS ? new TransactionalLocks(set) : set;
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @SuppressWarnings("ReferenceEquality") // A proxy is equal only to itself.
  private static @Nullable Object forward(
      Object proxy, Object target, Method method, Object @Nullable [] arguments) throws Throwable {
    if (method.getName().equals("equals") && arguments != null) {
      return proxy == arguments[0];
    }
    if (method.getName().equals("hashCode")) {
      return System.identityHashCode(proxy);
    }
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }
}
