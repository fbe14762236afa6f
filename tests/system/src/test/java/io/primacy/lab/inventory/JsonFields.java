package io.primacy.lab.inventory;

import io.primacy.election.node.console.Json;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/** The fields of JSON documents with their types: {@code elections[].token: number}. */
final class JsonFields {

  private static final String EMPTY = "null";

  private final Map<String, Map<String, String>> types = new TreeMap<>();

  /** Adds the fields of each line that is an object. */
  JsonFields add(String section, String lines) {
    lines.lines().forEach(line -> Json.parse(line).ifPresent(object -> add(section, "", object)));
    return this;
  }

  Set<Entry> entries() {
    Set<Entry> entries = new TreeSet<>();
    types.forEach((section, fields) ->
        fields.forEach((field, type) -> entries.add(new Entry(section, field + ": " + type))));
    return entries;
  }

  private void add(String section, String field, JsonNode value) {
    if (value.isObject()) {
      value
          .properties()
          .forEach(each ->
              add(
                  section,
                  field.isEmpty() ? each.getKey() : field + "." + each.getKey(),
                  each.getValue()));
    } else if (value.isArray()) {
      value.forEach(each -> add(section, field + "[]", each));
    } else {
      String type =
          value.isNull()
              ? EMPTY
              : value.isNumber() ? "number" : value.isBoolean() ? "boolean" : "text";
      // A field without a value here can have one in another document.
      types
          .computeIfAbsent(section, key -> new TreeMap<>())
          .merge(field, type, (before, now) -> before.equals(EMPTY) ? now : before);
    }
  }
}
