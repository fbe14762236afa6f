package io.primacy.spring.internal.locks;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/**
 * Presents locks as the {@code DistributedLock} of Spring Integration 7, because an application may
 * inject the registry as {@code LockRegistry<DistributedLock>}. The starter is compiled against
 * version 6, which lacks that type, so this class uses a dynamic proxy.
 */
final class DistributedLocks {

  private static final Logger LOG = System.getLogger("io.primacy.spring.DistributedLocks");

  private static final String NAME =
      "org.springframework.integration.support.locks.DistributedLock";
  private static final ClassLoader LOADER = DistributedLocks.class.getClassLoader();
  private static final @Nullable Class<?> TYPE =
      ClassUtils.isPresent(NAME, LOADER) ? ClassUtils.resolveClassName(NAME, LOADER) : null;

  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private DistributedLocks() {}

  @SuppressWarnings("ReferenceEquality") // A proxy is equal only to itself.
  static Lock adapt(Lock lock) {
    if (TYPE == null) {
      return lock;
    }
    return (Lock)
        Proxy.newProxyInstance(
            LOADER,
            new Class<?>[] {TYPE},
            (proxy, method, arguments) -> {
              if (method.getName().equals("equals")) {
                return proxy == arguments[0];
              }
              // The only methods that a plain Lock lacks are version 7's overloads with a time to
              // live.
              return method.getDeclaringClass().isInstance(lock)
                  ? AopUtils.invokeJoinpointUsingReflection(lock, method, arguments)
                  : invokeIgnoringTimeToLive(lock, method.getName(), arguments);
            });
  }

  private static @Nullable Object invokeIgnoringTimeToLive(
      Lock lock, String method, Object[] arguments) throws InterruptedException {
    if (!HAS_WARNED.getAndSet(true)) {
      LOG.log(
          Level.WARNING,
          "The time to live of a lock is ignored. It is held until you call unlock, or until this"
              + " instance loses its lease.");
    }
    return switch (method) {
      case "lock" -> {
        lock.lock();
        yield null;
      }
      case "tryLock" ->
          lock.tryLock(TimeUnit.NANOSECONDS.convert((Duration) arguments[0]), TimeUnit.NANOSECONDS);
      default ->
          throw new UnsupportedOperationException("Primacy's locks do not support " + method + ".");
    };
  }
}
