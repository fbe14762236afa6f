package io.primacy.spring.internal.annotations;

import io.primacy.election.Contender;
import io.primacy.election.service.Component;
import io.primacy.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds a method that can run on a standby, and calls a {@link LeaderOnly} method on {@code this}.
 * Such a call bypasses Spring's proxy, so the leader's work would run on every instance.
 */
public final class SelfCalls {

  private SelfCalls() {}

  /**
   * Returns the error message for the first such call in a bean's class.
   *
   * @param leaderOnly the bean's methods to which the annotation applies
   * @param isCallback whether Spring calls a method directly, on every instance
   */
  public static Optional<String> refusal(
      Class<?> bean, Set<Method> leaderOnly, Predicate<Method> isCallback) {
    Set<Method> annotated =
        leaderOnly.stream()
            .map(method -> AopUtils.getMostSpecificMethod(method, bean)) // Resolves bridges.
            .collect(Collectors.toSet());
    Predicate<Method> isGuarded = method -> annotated.contains(method) && !isCallback.test(method);
    CallsOnThis calls = new CallsOnThis(bean);
    return methodsOf(bean)
        .filter(caller -> !Modifier.isPrivate(caller.getModifiers()) || isCallback.test(caller))
        .filter(caller -> !isGuarded.test(caller) && !isLeadershipListener(caller, bean))
        .flatMap(caller ->
            calls.from(caller).stream()
                .filter(isGuarded)
                .filter(callee -> !isAccessorUse(caller, callee))
                .map(callee -> message(caller, callee, isCallback.test(caller))))
        .findFirst();
  }

  /** Returns the instance methods that the bean declares, or inherits without overriding them. */
  private static Stream<Method> methodsOf(Class<?> bean) {
    try {
      return Stream.concat(
              Arrays.stream(ReflectionUtils.getAllDeclaredMethods(bean)),
              Arrays.stream(bean.getMethods()))
          .distinct()
          .filter(method -> !method.isSynthetic() && !Modifier.isStatic(method.getModifiers()))
          .filter(method -> !isLibraryConvenience(method))
          .filter(method -> AopUtils.getMostSpecificMethod(method, bean).equals(method))
          .sorted(Comparator.comparing(Method::toString));
    } catch (IllegalStateException | LinkageError _) {
      return Stream.empty(); // A method uses a missing class.
    }
  }

  /*
   * Every bean that implements Consumer inherits andThen, which calls accept. Few applications use
   * such methods, and none can change them.
   */
  private static boolean isLibraryConvenience(Method method) {
    Class<?> owner = method.getDeclaringClass();
    return owner.getName().startsWith("java.")
        || (owner.isInterface() && LeaderOnlyScanner.belongsToSpring(owner));
  }

  /* Components and contenders are told of the leadership too, only not by events. */
  private static boolean isLeadershipListener(Method method, Class<?> bean) {
    return KnownWork.listensForLeadership(method)
        || (method.getName().equals("onApplicationEvent") && KnownWork.isLeadershipListener(bean))
        || Stream.of(Component.class, Contender.class)
            .filter(type -> type.isAssignableFrom(bean))
            .anyMatch(
                type -> ClassUtils.hasMethod(type, method.getName(), method.getParameterTypes()));
  }

  /* An annotation on the class also covers getters, which a generated toString or equals calls. */
  private static boolean isAccessorUse(Method caller, Method callee) {
    return ClassUtils.hasMethod(Object.class, caller.getName(), caller.getParameterTypes())
        && !AnnotatedElementUtils.hasAnnotation(callee, LeaderOnly.class);
  }

  private static String message(Method caller, Method callee, boolean isCallback) {
    return "@LeaderOnly has no effect on "
        + callee
        + " when "
        + caller
        + " calls it: a call within the same bean bypasses Spring's proxy, and would run on every"
        + " instance. Move one of the two methods to another bean"
        // Spring calls a callback directly, so the annotation cannot guard it.
        + (isCallback ? "" : ", or put @LeaderOnly on the caller too")
        + ". If one of them is only a helper of the bean, make it private."
        + (AnnotatedElementUtils.hasAnnotation(callee, LeaderOnly.class)
            ? ""
            : " Or annotate only the leader's methods, instead of the class.");
  }
}
