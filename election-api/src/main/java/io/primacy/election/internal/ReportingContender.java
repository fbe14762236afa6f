package io.primacy.election.internal;

import io.primacy.election.Contender;

/** A contender that logs its own failures, so that the election need not log them a second time. */
public interface ReportingContender extends Contender {

  /** Whether the exception that {@code granted} has just thrown is already in the log. */
  boolean hasLogged(Throwable thrown);
}
