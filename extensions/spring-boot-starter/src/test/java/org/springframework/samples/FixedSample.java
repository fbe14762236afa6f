package org.springframework.samples;

import io.primacy.spring.LeaderOnly;

/** A class of an application in a package that begins like those of Spring. */
public class FixedSample {

  @SuppressWarnings("UnusedMethod") // The starter must find and refuse it.
  @LeaderOnly
  private void run() {}
}
