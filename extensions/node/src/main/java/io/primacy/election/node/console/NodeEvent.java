package io.primacy.election.node.console;

import io.primacy.election.internal.text.Secrets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An event of a node, printed as one line of text or as one JSON object.
 *
 * @param kind the value of {@code event} in JSON
 * @param sentence the text that follows the node's name: "leads ledger with token 3"
 * @param fields the other JSON fields, in the order in which they are printed
 * @param isRoutine whether the event is harmless although its kind names a failure; not printed
 */
public record NodeEvent(
    String kind, String sentence, Map<String, Object> fields, boolean isRoutine) {

  public NodeEvent {
    sentence = Secrets.redact(sentence);
    fields = new LinkedHashMap<>(fields);
    fields.replaceAll((name, value) -> redacted(value));
    fields = Collections.unmodifiableMap(fields);
  }

  private static Object redacted(Object value) {
    if (value instanceof List<?> list) {
      return list.stream().map(NodeEvent::redacted).toList();
    }
    return value instanceof String text ? Secrets.redact(text) : value;
  }

  /** Returns an event without fields. */
  public static NodeEvent of(String kind, String sentence) {
    return new NodeEvent(kind, sentence, Map.of(), /* isRoutine= */ false);
  }

  NodeEvent asRoutine() {
    return new NodeEvent(kind, sentence, fields, /* isRoutine= */ true);
  }

  /** Returns a copy of this event with one more field. A field whose value is null is omitted. */
  public NodeEvent with(String name, @Nullable Object value) {
    if (value == null) {
      return this;
    }
    Map<String, Object> more = new LinkedHashMap<>(fields);
    more.put(name, value);
    return new NodeEvent(kind, sentence, more, isRoutine);
  }
}
