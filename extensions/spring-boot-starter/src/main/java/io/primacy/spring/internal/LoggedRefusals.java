package io.primacy.spring.internal;

import io.primacy.election.NotLeadingException;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The exceptions that the fence has explained in a warning. A scheduler or an executor would log
 * them again, as errors. This class works without {@code primacy-fence-jdbc}.
 */
public final class LoggedRefusals {

  private static final Set<NotLeadingException> LOGGED =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private LoggedRefusals() {}

  public static void add(NotLeadingException refusal) {
    LOGGED.add(refusal);
  }

  public static boolean contains(NotLeadingException refusal) {
    return LOGGED.contains(refusal);
  }

  /** Runs a task whose exception would only be logged, and drops one that already has been. */
  public static void runWithoutRepeating(Runnable task) {
    try {
      task.run();
    } catch (NotLeadingException e) {
      if (!contains(e)) {
        throw e;
      }
    }
  }
}
