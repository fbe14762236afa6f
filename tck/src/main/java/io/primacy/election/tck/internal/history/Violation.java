package io.primacy.election.tck.internal.history;

import java.util.List;

/**
 * A property that a history violates.
 *
 * @param property the number of the property in {@code docs/internals/testing.md}, for example
 *     {@code S2}
 * @param sentence what is wrong
 * @param excerpt the events that prove it and the faults during that time, in their order
 */
public record Violation(String property, String sentence, List<Event> excerpt) {

  public Violation {
    excerpt = List.copyOf(excerpt);
  }

  /** Returns the sentence, followed by the excerpt. */
  @Override
  public String toString() {
    return property + ": " + sentence + "\n" + Event.table(excerpt);
  }
}
