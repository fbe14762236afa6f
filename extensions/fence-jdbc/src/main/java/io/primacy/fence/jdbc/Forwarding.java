package io.primacy.fence.jdbc;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates dynamic proxies for JDBC objects. Each proxy is equal only to itself. */
final class Forwarding {

  /** A call of the wrapped object. */
  interface Call {
    @Nullable Object run() throws Throwable;
  }

  private static final ClassLoader LOADER = Forwarding.class.getClassLoader();

  private static final ClassValue<Class<?>[]> INTERFACES =
      new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
          Set<Class<?>> found = new LinkedHashSet<>();
          if (Connection.class.isAssignableFrom(type)) {
            found.add(FencedConnection.class);
          }
          addInterfaces(type, found);
          return found.toArray(Class<?>[]::new);
        }
      };

  private static final ClassValue<Class<?>[]> OWN_INTERFACES =
      new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
          Set<Class<?>> found = new LinkedHashSet<>();
          addInterfaces(type, found);
          return found.toArray(Class<?>[]::new);
        }
      };

  private Forwarding() {}

  static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(proxy(new Class<?>[] {type}, handler));
  }

  @SuppressWarnings("ReferenceEquality") // A proxy is equal only to itself.
  private static Object proxy(Class<?>[] types, InvocationHandler handler) {
    return Proxy.newProxyInstance(
        LOADER,
        types,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "equals" -> proxy == arguments[0];
              case "hashCode" -> System.identityHashCode(proxy);
              default -> handler.invoke(proxy, method, arguments);
            });
  }

  /**
   * Creates a proxy with the target's interfaces, because applications cast to the interfaces of
   * their driver. The proxy of a connection also implements {@link FencedConnection}.
   */
  static Object proxyLike(Object target, InvocationHandler handler) {
    return proxy(INTERFACES.get(target.getClass()), handler);
  }

  /** Like {@link #proxyLike}, but with no interface that the target lacks. */
  static Object plainProxyLike(Object target, InvocationHandler handler) {
    return proxy(OWN_INTERFACES.get(target.getClass()), handler);
  }

  private static void addInterfaces(Class<?> type, Set<Class<?>> found) {
    if (type.isInterface() && canImplement(type)) {
      found.add(type);
      return;
    }
    for (Class<?> parent : type.getInterfaces()) {
      addInterfaces(parent, found);
    }
    if (type.getSuperclass() != null) {
      addInterfaces(type.getSuperclass(), found);
    }
  }

  private static boolean canImplement(Class<?> type) {
    try {
      return Modifier.isPublic(type.getModifiers())
          && !type.isSealed()
          && type.getModule().isExported(type.getPackageName())
          && Class.forName(type.getName(), /* initialize= */ false, LOADER).equals(type);
    } catch (ClassNotFoundException _) {
      return false;
    }
  }

  static @Nullable Object call(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }

  /** Like {@link #call}, for a method that always has a result. */
  static Object callNonNull(Object target, Method method, Object[] arguments) throws Throwable {
    return requireNonNull(call(target, method, arguments));
  }
}
