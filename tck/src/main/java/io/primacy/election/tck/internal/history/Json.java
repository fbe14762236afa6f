package io.primacy.election.tck.internal.history;

import java.io.StringWriter;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.core.util.Separators.Spacing;

/**
 * The JSON of histories and reports, in ASCII. It uses only Jackson's streaming API: the kit is on
 * the class path of applications' tests, where Spring would switch to a data binding that it finds.
 */
public final class Json {

  private static final JsonFactory FACTORY =
      JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  private static final ObjectWriteContext INDENTED =
      new ObjectWriteContext.Base() {
        @Override
        public PrettyPrinter getPrettyPrinter() {
          return new DefaultPrettyPrinter(
                  Separators.createDefaultInstance().withObjectNameValueSpacing(Spacing.AFTER))
              .withObjectIndenter(new DefaultIndenter("  ", "\n"));
        }
      };

  private Json() {}

  static String line(Map<String, ?> object) {
    return text(object, ObjectWriteContext.empty());
  }

  public static String indented(Map<String, ?> object) {
    return text(object, INDENTED) + "\n";
  }

  private static String text(Map<String, ?> object, ObjectWriteContext format) {
    StringWriter text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(format, text)) {
      write(json, object);
    }
    return text.toString();
  }

  private static void write(JsonGenerator json, Object value) {
    switch (value) {
      case Map<?, ?> object -> {
        json.writeStartObject();
        object.forEach((name, each) -> write(json.writeName(name.toString()), each));
        json.writeEndObject();
      }
      case Collection<?> array -> {
        json.writeStartArray();
        array.forEach(each -> write(json, each));
        json.writeEndArray();
      }
      case Number number -> json.writeNumber(number.toString());
      case Boolean flag -> json.writeBoolean(flag);
      default -> json.writeString(value.toString());
    }
  }

  /**
   * Returns the fields of an object that has only strings and integers.
   *
   * @throws IllegalArgumentException if the line is not such an object
   */
  static Map<String, String> parseFlat(String line) {
    try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), line)) {
      Map<String, String> fields = new HashMap<>();
      boolean isFlat = json.nextToken() == JsonToken.START_OBJECT;
      while (isFlat && json.nextValue() != JsonToken.END_OBJECT) {
        isFlat = json.hasToken(JsonToken.VALUE_STRING) || json.isExpectedNumberIntToken();
        fields.put(json.currentName(), json.getString());
      }
      if (isFlat && json.nextToken() == null) {
        return fields;
      }
      throw new IllegalArgumentException("Not a flat JSON object: " + line);
    } catch (JacksonException e) {
      throw new IllegalArgumentException("Not valid JSON: " + line, e);
    }
  }
}
