package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Runs the calls that {@link LeaderOnlyInterceptor} intercepts, in the right election. */
public interface LeaderCalls {

  /**
   * Returns the object that admits an election's calls. An empty name means the first configured
   * election.
   */
  LeaderMethods methods(String election);

  /**
   * Runs an annotated method if its call is admitted, and fences its transactions if it has {@code
   * fenced = true}.
   */
  @Nullable Object run(
      Method method,
      LeaderOnly annotation,
      LeaderMethods.Origin origin,
      Callable<@Nullable Object> body)
      throws Exception;
}
