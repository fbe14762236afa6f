package io.primacy.spring;

import io.primacy.election.NotLeadingException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/**
 * Answers a request of Spring MVC with 503 if its controller called a method with {@link
 * LeaderOnly}, and this instance does not lead. Comes after all handlers of the application.
 */
final class StandbyResponse implements HandlerExceptionResolver, Ordered {

  /** Another instance probably leads already, and the load balancer can choose it next time. */
  static final String RETRY_AFTER_SECONDS = "1";

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public @Nullable ModelAndView resolveException(
      HttpServletRequest request,
      HttpServletResponse response,
      @Nullable Object handler,
      Exception failure) {
    // After a part of the work, a client must not simply repeat it.
    if (!(failure instanceof NotLeadingException refused)
        || refused.actionRan()
        || response.isCommitted()) {
      return null;
    }
    try {
      response.setHeader("Retry-After", RETRY_AFTER_SECONDS);
      response.sendError(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
      return new ModelAndView();
    } catch (IOException e) {
      return null; // The client is gone. Spring reports the first failure.
    }
  }
}
