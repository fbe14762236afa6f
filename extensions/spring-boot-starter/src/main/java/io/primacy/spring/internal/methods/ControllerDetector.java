package io.primacy.spring.internal.methods;

import io.primacy.election.FencingToken;
import io.primacy.election.Leadership;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.servlet.HandlerMapping;

/**
 * Detects whether this thread is handling an HTTP request. A standby normally skips a void
 * {@code @LeaderOnly} method, but must throw in a controller, or the client would get a success
 * response.
 *
 * <p>This class also marks a request as <em>admitted</em> once its first such method may run. A
 * handover lets admitted requests finish, and refuses new ones.
 */
final class ControllerDetector {

  private static final boolean HAS_CONTROLLERS =
      isPresent("org.springframework.web.servlet.HandlerMapping");
  private static final boolean HAS_REACTIVE_CONTROLLERS =
      isPresent("org.springframework.web.reactive.HandlerMapping");

  /*
   * WebFlux does not bind requests to threads, so look on the stack for the classes that call its
   * controllers.
   */
  private static final Set<String> REACTIVE_CALLERS =
      Set.of(
          "org.springframework.web.reactive.result.method.InvocableHandlerMethod",
          "org.springframework.web.reactive.function.server.support.HandlerFunctionAdapter");

  /** Followed by an election's name, this is the request attribute for {@link #admittedToken}. */
  private static final String ADMITTED_PREFIX = "io.primacy.spring.admitted.";

  private ControllerDetector() {}

  private static boolean isPresent(String type) {
    return ClassUtils.isPresent(type, ControllerDetector.class.getClassLoader());
  }

  static boolean isInController() {
    return (HAS_CONTROLLERS && hasHandler(RequestContextHolder.getRequestAttributes()))
        || (HAS_REACTIVE_CONTROLLERS
            && StackWalker.getInstance().walk(ControllerDetector::hasReactiveCaller));
  }

  /**
   * Notes that this thread's Spring MVC request, if any, has begun work under a leadership.
   *
   * @param begin called only if the request is not yet marked for this leadership; its result runs
   *     when the request completes
   */
  static void markAdmitted(Leadership leadership, Supplier<Runnable> begin) {
    RequestAttributes request =
        HAS_CONTROLLERS ? RequestContextHolder.getRequestAttributes() : null;
    if (request == null
        || !hasHandler(request)
        || leadership.token().equals(admittedToken(leadership.election()))) {
      return;
    }
    String name = ADMITTED_PREFIX + leadership.election();
    try {
      request.setAttribute(name, leadership.token(), RequestAttributes.SCOPE_REQUEST);
      request.registerDestructionCallback(name, begin.get(), RequestAttributes.SCOPE_REQUEST);
    } catch (IllegalStateException _) {
      // This thread inherited a request that has already completed.
    }
  }

  /** Returns the token under which this thread's request has begun work, if it has. */
  static @Nullable FencingToken admittedToken(String election) {
    return HAS_CONTROLLERS
        ? (FencingToken)
            attribute(RequestContextHolder.getRequestAttributes(), ADMITTED_PREFIX + election)
        : null;
  }

  private static boolean hasReactiveCaller(Stream<StackWalker.StackFrame> calls) {
    return calls.anyMatch(call -> REACTIVE_CALLERS.contains(call.getClassName()));
  }

  private static boolean hasHandler(@Nullable RequestAttributes request) {
    return attribute(request, HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE) != null
        || attribute(request, HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE) != null;
  }

  private static @Nullable Object attribute(@Nullable RequestAttributes request, String name) {
    try {
      return request == null ? null : request.getAttribute(name, RequestAttributes.SCOPE_REQUEST);
    } catch (IllegalStateException _) {
      return null; // This thread inherited a request that has already completed.
    }
  }
}
