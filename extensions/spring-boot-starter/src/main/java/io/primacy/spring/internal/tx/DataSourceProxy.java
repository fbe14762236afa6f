package io.primacy.spring.internal.tx;

import io.primacy.fence.jdbc.FencedConnection;
import io.primacy.spring.internal.annotations.LeaderOnlyAnnotations;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.RawTargetAccess;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.event.EventListener;
import org.springframework.core.InfrastructureProxy;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Stands in for a data source bean, and wraps each connection in a {@link FencedConnection}, which
 * checks the leader's token when a fenced method uses it. The proxy is a subclass, so the bean can
 * still be injected as, for example, a {@code HikariDataSource}.
 */
final class DataSourceProxy implements MethodInterceptor {

  /**
   * Marks the proxy. As an {@link InfrastructureProxy}, it shares its transactions with code that
   * holds the unwrapped data source. Public only because the proxy's class is in the pool's
   * package.
   */
  public interface Fenced extends InfrastructureProxy, RawTargetAccess {
    /* Declared again, or Spring would replace the result with the proxy. */
    @Override
    Object getWrappedObject();
  }

  private static final List<String> LIBRARIES =
      List.of(
          "com.mchange.",
          "com.mysql.",
          "com.zaxxer.",
          "io.agroal.",
          "org.apache.",
          "org.mariadb.",
          "org.postgresql.",
          "org.springframework.");

  private final DataSource target;
  private final BooleanSupplier isFenceUsed;
  private volatile boolean hasConnected;

  private DataSourceProxy(DataSource target, BooleanSupplier isFenceUsed) {
    this.target = target;
    this.isFenceUsed = isFenceUsed;
  }

  /**
   * Creates the proxy for a data source.
   *
   * @param isFenceUsed while this is false, the proxy hands out the pool's own connections
   * @throws RuntimeException if the proxy cannot be created, or would not behave like the bean
   */
  static Object of(DataSource target, BooleanSupplier isFenceUsed) {
    if (!Proxy.isProxyClass(target.getClass())) {
      requireOverridable(ClassUtils.getUserClass(target));
    }
    DataSourceProxy interceptor = new DataSourceProxy(target, isFenceUsed);
    ProxyFactory factory = new ProxyFactory(target);
    factory.setProxyTargetClass(true);
    factory.addInterface(Fenced.class);
    factory.addAdvice(interceptor);
    // The proxy needs the target's class loader to override package-private methods. But the
    // loader of a container's pool, as from JNDI, does not see the application's libraries.
    ClassLoader loader = target.getClass().getClassLoader();
    boolean seesStarter = loader != null && ClassUtils.isVisible(Fenced.class, loader);
    Object proxy = factory.getProxy(seesStarter ? loader : Fenced.class.getClassLoader());
    interceptor.copyFieldsTo(proxy);
    return proxy;
  }

  /** Throws if the class is final, or has a member whose use would bypass a subclass proxy. */
  private static void requireOverridable(Class<?> type) {
    if (Modifier.isFinal(type.getModifiers())) {
      throw new IllegalArgumentException(type.getName() + " is final");
    }
    // A fenced connection can stand in only for an interface.
    Class<?> returned =
        ClassUtils.getMethod(type, "getConnection", new Class<?>[0]).getReturnType();
    if (!returned.isInterface()) {
      throw new IllegalArgumentException("getConnection returns the class " + returned.getName());
    }
    ReflectionUtils.doWithMethods(
        type,
        method -> {
          throw new IllegalArgumentException(
              "the method " + method.getName() + " is final or private");
        },
        ReflectionUtils.USER_DECLARED_METHODS.and(DataSourceProxy::bypassesProxy));
    int safeModifiers = Modifier.STATIC | Modifier.FINAL | Modifier.PRIVATE | Modifier.PROTECTED;
    ReflectionUtils.doWithFields(
        type,
        field -> {
          throw new IllegalArgumentException("the field " + field.getName() + " is not private");
        },
        field -> (field.getModifiers() & safeModifiers) == 0);
  }

  private static boolean bypassesProxy(Method method) {
    int modifiers = method.getModifiers();
    if (Modifier.isPrivate(modifiers)) {
      return LeaderOnlyAnnotations.isScheduled(method)
          || AnnotatedElementUtils.hasAnnotation(method, EventListener.class);
    }
    return Modifier.isFinal(modifiers) && (modifiers & (Modifier.STATIC | Modifier.PROTECTED)) == 0;
  }

  /*
   * Copies the target's fields, which would otherwise be empty in the proxy. Spring Boot's pool
   * metrics read a private field of HikariCP, which is set with the first connection.
   */
  private void copyFieldsTo(Object proxy) {
    if (target.getClass().equals(proxy.getClass().getSuperclass())) {
      ReflectionUtils.doWithFields(
          target.getClass(),
          field -> field.set(proxy, field.get(target)),
          field -> isCopied(field) && field.trySetAccessible());
    }
  }

  /*
   * From version 26, Java warns about writing a final field, and will later forbid it (JEP 500). So
   * the non-public ones of the usual pools and of Spring are skipped. Those of other classes are
   * still copied, because the application may read them directly, and would find them empty.
   */
  private static boolean isCopied(Field field) {
    int modifiers = field.getModifiers();
    boolean isInternal =
        !Modifier.isPublic(modifiers)
            && LIBRARIES.stream().anyMatch(field.getDeclaringClass().getName()::startsWith);
    return !Modifier.isStatic(modifiers) && !(Modifier.isFinal(modifiers) && isInternal);
  }

  @Override
  public @Nullable Object invoke(MethodInvocation call) throws Throwable {
    Method method = call.getMethod();
    if (method.getName().equals("getWrappedObject")) {
      return target instanceof InfrastructureProxy inner ? inner.getWrappedObject() : target;
    }
    Object[] arguments = call.getArguments();
    if (arguments.length == 1 && arguments[0] instanceof FencedConnection fenced) {
      // Unwraps the argument of a method such as evictConnection, because a pool recognizes only
      // its own connections.
      arguments[0] = fenced.unfenced();
    }
    Object result = call.proceed();
    if (!(result instanceof Connection connection) || !method.getReturnType().isInterface()) {
      return result;
    }
    if (!hasConnected) {
      copyFieldsTo(((ProxyMethodInvocation) call).getProxy());
      hasConnected = true;
    }
    return isFenceUsed.getAsBoolean() ? FenceScope.wrap(connection) : connection;
  }
}
