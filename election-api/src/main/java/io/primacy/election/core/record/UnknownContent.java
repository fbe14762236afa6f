package io.primacy.election.core.record;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Content from a newer release, which this release preserves.
 *
 * @param lines the lines whose first word is unknown
 * @param values the unknown values in known lines, keyed by what their line describes, such as a
 *     candidate's name and incarnation
 */
record UnknownContent(List<Line> lines, Map<List<Object>, Map<String, String>> values) {

  static final UnknownContent NONE = new UnknownContent(List.of(), Map.of());

  UnknownContent {
    lines = List.copyOf(lines);
    // Not Map.copyOf, which is slow with thousands of keys whose hash codes are consecutive.
    values = values.isEmpty() ? Map.of() : Collections.unmodifiableMap(new HashMap<>(values));
  }
}
