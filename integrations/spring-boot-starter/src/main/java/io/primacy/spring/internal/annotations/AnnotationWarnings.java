package io.primacy.spring.internal.annotations;

import io.primacy.spring.LeaderOnly;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** Finds uses of {@link LeaderOnly} that work, but probably not as their author expects. */
public final class AnnotationWarnings {

  private AnnotationWarnings() {}

  /**
   * Returns the warnings about one method.
   *
   * @param bean the class of the bean, which may inherit the method
   */
  public static List<String> of(LeaderOnlyMethod found, Class<?> bean) {
    Method method = found.method();
    List<String> warnings = new ArrayList<>();
    if (!found.annotation().fenced()
        && (asksForFence(bean)
            || asksForFence(method.getDeclaringClass())
            || asksForFence(method))) {
      warnings.add(
          method
              + " is not fenced: its @LeaderOnly replaces the @LeaderOnly(fenced = true) of its"
              + " class or supertype. Add fenced = true to it. If it needs no fence, move it to"
              + " another bean.");
    }
    if (MessageListeners.isListener(method) && !MessageListeners.isManaged(method)) {
      warnings.add(
          method
              + " is a message listener with @LeaderOnly, so a standby that receives a message may"
              + " drop it. Primacy starts and stops only @JmsListener and @KafkaListener. Turn off"
              + " its auto-startup, start it on LeadershipEvent.Granted and stop it on Revoked,"
              + " checking event.leadership().election(). See \"Other brokers\" in"
              + " docs/develop/spring-boot.md.");
    }
    return warnings;
  }

  private static boolean asksForFence(AnnotatedElement element) {
    return AnnotatedElementUtils.findAllMergedAnnotations(element, LeaderOnly.class).stream()
        .anyMatch(LeaderOnly::fenced);
  }
}
