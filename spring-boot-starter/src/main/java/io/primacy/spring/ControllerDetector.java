package io.primacy.spring;

import io.primacy.election.Leadership;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.servlet.HandlerMapping;

/**
 * Detects whether this thread runs a controller, whose client would mistake a skipped method for
 * success.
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

  private static final String ADMITTED = "io.primacy.spring.admitted.";

  private ControllerDetector() {}

  private static boolean isPresent(String type) {
    return ClassUtils.isPresent(type, ControllerDetector.class.getClassLoader());
  }

  static boolean isInController() {
    return (HAS_CONTROLLERS && hasHandler(RequestContextHolder.getRequestAttributes()))
        || (HAS_REACTIVE_CONTROLLERS
            && StackWalker.getInstance().walk(ControllerDetector::hasCaller));
  }

  /** Notes that this thread's Spring MVC request, if any, has begun work under a leadership. */
  static void markAdmitted(Leadership leadership) {
    RequestAttributes request =
        HAS_CONTROLLERS ? RequestContextHolder.getRequestAttributes() : null;
    try {
      if (request != null && hasHandler(request) && !has(request, attribute(leadership))) {
        request.setAttribute(attribute(leadership), true, RequestAttributes.SCOPE_REQUEST);
      }
    } catch (IllegalStateException e) {
      // This thread inherited a request that has already completed.
    }
  }

  /** Also true on worker threads to which the application has passed the request. */
  static boolean wasAdmitted(Leadership leadership) {
    return HAS_CONTROLLERS
        && has(RequestContextHolder.getRequestAttributes(), attribute(leadership));
  }

  private static String attribute(Leadership leadership) {
    return ADMITTED + leadership.election() + "." + leadership.token();
  }

  private static boolean hasCaller(Stream<StackWalker.StackFrame> calls) {
    return calls.anyMatch(call -> REACTIVE_CALLERS.contains(call.getClassName()));
  }

  private static boolean hasHandler(@Nullable RequestAttributes request) {
    return has(request, HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE)
        || has(request, HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE);
  }

  private static boolean has(@Nullable RequestAttributes request, String name) {
    try {
      return request != null && request.getAttribute(name, RequestAttributes.SCOPE_REQUEST) != null;
    } catch (IllegalStateException e) {
      return false; // This thread inherited a request that has already completed.
    }
  }
}
