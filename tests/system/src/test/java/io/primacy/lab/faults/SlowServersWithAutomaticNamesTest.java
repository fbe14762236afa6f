package io.primacy.lab.faults;

import org.junit.jupiter.api.Tag;

/**
 * With automatic names, the default in Spring Boot, a store cannot tell which session is its
 * node's.
 */
@Tag("soak")
class SlowServersWithAutomaticNamesTest extends SlowServersTest {

  @Override
  boolean namesAutomatically() {
    return true;
  }
}
