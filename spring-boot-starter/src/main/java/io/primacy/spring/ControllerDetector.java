package io.primacy.spring;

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

  private ControllerDetector() {}

  private static boolean isPresent(String type) {
    return ClassUtils.isPresent(type, ControllerDetector.class.getClassLoader());
  }

  static boolean isInController() {
    return (HAS_CONTROLLERS && hasHandler(RequestContextHolder.getRequestAttributes()))
        || (HAS_REACTIVE_CONTROLLERS
            && StackWalker.getInstance().walk(ControllerDetector::hasCaller));
  }

  private static boolean hasCaller(Stream<StackWalker.StackFrame> calls) {
    return calls.anyMatch(call -> REACTIVE_CALLERS.contains(call.getClassName()));
  }

  private static boolean hasHandler(@Nullable RequestAttributes request) {
    try {
      return request != null
          && (has(request, HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE)
              || has(request, HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE));
    } catch (IllegalStateException e) {
      return false; // This thread inherited a request that has already completed.
    }
  }

  private static boolean has(RequestAttributes request, String name) {
    return request.getAttribute(name, RequestAttributes.SCOPE_REQUEST) != null;
  }
}
