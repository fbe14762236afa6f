package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.annotations.LeaderOnlyAnnotations;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Warns once for each {@link LeaderOnly} method whose caller cannot tell that it was skipped. A
 * standby skips only {@code void} methods; a method with a result throws instead. Calls by a
 * scheduler get no warning, because skipping those is the purpose of the annotation.
 */
final class SkippedCalls {

  private static final Logger LOG = System.getLogger("io.primacy.spring.SkippedCalls");

  private final String election;
  private final Set<Method> reported = ConcurrentHashMap.newKeySet();

  SkippedCalls(String election) {
    this.election = election;
  }

  void report(Method method) {
    if (reported.contains(method) || isCalledByScheduler(method) || !reported.add(method)) {
      return;
    }
    if (isCalledAtStart(method)) {
      LOG.log(
          Level.WARNING,
          "{0} did not run, because Spring calls it before this instance leads. For work at the"
              + " beginning of each leadership, use @EventListener(LeadershipEvent.Granted.class).",
          method);
    } else {
      LOG.log(
          Level.WARNING,
          "{0} did not run, because it has @LeaderOnly and this instance is not the active leader of {1}. Its"
              + " caller cannot tell. If that loses work, put @LeaderOnly on the job or listener"
              + " that calls it, or let it return a value, so that it throws. This is logged only"
              + " once.",
          method,
          election);
    }
  }

  /**
   * Returns whether the method itself is being run on a schedule. Returns false if it is only a
   * helper that a {@code @Scheduled} method calls.
   */
  static boolean isCalledByScheduler(Method method) {
    return CallStack.hasAnyScheduledTask()
        && (!CallStack.hasScheduledMethod() || LeaderOnlyAnnotations.isScheduled(method));
  }

  private static boolean isCalledAtStart(Method method) {
    Class<?> type = method.getDeclaringClass();
    boolean isRunner =
        method.getName().equals("run")
            && (ApplicationRunner.class.isAssignableFrom(type)
                || CommandLineRunner.class.isAssignableFrom(type));
    EventListener listener =
        AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
    return isRunner
        || Stream.concat(
                Arrays.stream(method.getParameterTypes()),
                listener == null ? Stream.empty() : Arrays.stream(listener.classes()))
            .anyMatch(event ->
                SpringApplicationEvent.class.isAssignableFrom(event)
                    || event == ContextRefreshedEvent.class);
  }
}
