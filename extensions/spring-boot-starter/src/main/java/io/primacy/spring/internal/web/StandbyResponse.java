package io.primacy.spring.internal.web;

import io.primacy.election.NotLeadingException;
import io.primacy.spring.LeaderOnly;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/**
 * Answers a Spring MVC request with 503 if its controller called a {@link LeaderOnly} method on a
 * standby. Runs after all of the application's exception handlers.
 */
public final class StandbyResponse implements HandlerExceptionResolver, Ordered {

  /**
   * Another instance is probably leading already, and the load balancer may pick it for the retry.
   */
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
    // If part of the work was done, the client must not be invited to retry.
    if (!(failure instanceof NotLeadingException refused)
        || refused.actionRan()
        || response.isCommitted()) {
      return null;
    }
    try {
      response.setHeader("Retry-After", RETRY_AFTER_SECONDS);
      response.sendError(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
      return new ModelAndView();
    } catch (IOException _) {
      return null; // The client is gone. Spring reports the original exception.
    }
  }
}
