package io.primacy.spring;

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
 * Warns about {@link LeaderOnly} methods that never run, because Spring calls them only at startup,
 * just before the instance can become leader.
 */
final class StartupWork {

  private static final Logger LOG = System.getLogger(StartupWork.class.getName());

  private final Set<Method> reported = ConcurrentHashMap.newKeySet();

  /** Called when a method does not run, because this instance does not lead. */
  void skipped(Method method) {
    if (isCalledAtStart(method) && reported.add(method)) {
      LOG.log(
          Level.WARNING,
          "{0} did not run, because Spring calls it before this instance leads. For work at the"
              + " beginning of each leadership, use @EventListener(LeadershipEvent.Granted.class)"
              + " without @LeaderOnly.",
          method);
    }
  }

  private static boolean isCalledAtStart(Method method) {
    Class<?> type = method.getDeclaringClass();
    boolean runs =
        method.getName().equals("run")
            && (ApplicationRunner.class.isAssignableFrom(type)
                || CommandLineRunner.class.isAssignableFrom(type));
    EventListener listener =
        AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
    return runs
        || Stream.concat(
                Arrays.stream(method.getParameterTypes()),
                listener == null ? Stream.empty() : Arrays.stream(listener.classes()))
            .anyMatch(
                event ->
                    SpringApplicationEvent.class.isAssignableFrom(event)
                        || event == ContextRefreshedEvent.class
                        || event == LeadershipEvent.Granted.class);
  }
}
