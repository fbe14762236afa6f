package io.primacy.spring.internal.web;

import io.primacy.election.NotLeadingException;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebExceptionHandler;
import reactor.core.publisher.Mono;

/** Does for WebFlux what {@link StandbyResponse} does for Spring MVC. */
public final class ReactiveStandbyResponse implements WebExceptionHandler, Ordered {

  /** Runs after the controllers' exception handlers, and just before Spring Boot's error page. */
  @Override
  public int getOrder() {
    return -2;
  }

  @Override
  public Mono<Void> handle(ServerWebExchange exchange, Throwable failure) {
    // If part of the work was done, the client must not be invited to retry.
    if (!(failure instanceof NotLeadingException refused)
        || refused.actionRan()
        || exchange.getResponse().isCommitted()) {
      return Mono.error(failure);
    }
    exchange
        .getResponse()
        .getHeaders()
        .set(HttpHeaders.RETRY_AFTER, StandbyResponse.RETRY_AFTER_SECONDS);
    return Mono.error(new ResponseStatusException(HttpStatus.SERVICE_UNAVAILABLE, null, failure));
  }
}
