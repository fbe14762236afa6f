package io.primacy.spring.internal;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Thrown when the application cannot start. The message states what was found and what to do. */
public final class StartupException extends IllegalStateException {

  private static final long serialVersionUID = 1L;

  public StartupException(String message) {
    super(message);
  }

  public StartupException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * Prints just the message, without the stack traces of all the beans that Spring was creating.
   */
  static final class Analyzer extends AbstractFailureAnalyzer<StartupException> {

    @Override
    protected FailureAnalysis analyze(Throwable failure, StartupException found) {
      return new FailureAnalysis(found.getMessage(), null, found);
    }
  }
}
