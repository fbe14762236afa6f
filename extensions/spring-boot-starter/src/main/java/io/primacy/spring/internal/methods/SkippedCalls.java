package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.methods.RefusedCall.Caller;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns once for each skipped {@link LeaderOnly} method whose call the leader may never make: one
 * at the start of the application, or one with an event or a periodic task's arguments.
 */
final class SkippedCalls {

  private static final Logger LOG = System.getLogger("io.primacy.spring.SkippedCalls");

  private final String election;
  private final Set<Method> reported = ConcurrentHashMap.newKeySet();

  SkippedCalls(String election) {
    this.election = election;
  }

  void report(Method method, Caller caller) {
    if (caller == Caller.STARTUP && reported.add(method)) {
      LOG.log(
          Level.WARNING,
          "{0} did not run, because Spring calls it before this instance leads. For work at the"
              + " beginning of each leadership, use @EventListener(LeadershipEvent.Granted.class).",
          method);
    } else if (caller != Caller.LEADERSHIP_LISTENER
        && method.getParameterCount() > 0
        && reported.add(method)) {
      LOG.log(
          Level.WARNING,
          "{0} did not run, because it has @LeaderOnly and this instance is not the active leader"
              + " of {1}. If its arguments are work that must not be lost, put @LeaderOnly on the"
              + " method that fetches that work. This is logged only once.",
          method,
          election);
    }
  }
}
