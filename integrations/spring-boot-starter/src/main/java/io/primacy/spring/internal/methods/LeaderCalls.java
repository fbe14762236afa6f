package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import java.lang.reflect.Method;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Runs the calls that {@link LeaderOnlyInterceptor} intercepts, in the right election. */
public interface LeaderCalls {

  /** Returns the methods of an election, or of the first election if the name is empty. */
  LeaderMethods methods(String election);

  /** Runs an annotated method, inside the fence if it asks for one. */
  @Nullable Object run(
      Method method,
      LeaderOnly annotation,
      LeaderMethods.Origin origin,
      Callable<@Nullable Object> body)
      throws Exception;
}
