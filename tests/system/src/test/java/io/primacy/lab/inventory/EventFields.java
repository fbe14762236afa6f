package io.primacy.lab.inventory;

import io.primacy.election.node.console.EventPrinter;
import io.primacy.election.node.console.NodeEvent;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The events of a node, its program and its supervisor, as {@code --json} prints them. */
final class EventFields {

  static final String EVENTS = "events";

  private EventFields() {}

  /**
   * Prints one event of each type.
   *
   * @param classes the folder of the node's classes
   */
  static Set<Entry> all(Path classes) throws IOException, ReflectiveOperationException {
    JsonFields fields = new JsonFields();
    Set<Entry> kinds = new TreeSet<>();
    for (Method factory : factories(classes)) {
      StringWriter text = new StringWriter();
      NodeEvent event = example(factory);
      EventPrinter printer = new EventPrinter("n1", true, new PrintWriter(text), Clock.systemUTC());
      printer.accept(event);
      printer.flush();
      fields.add(event.kind(), text.toString());
      kinds.add(new Entry(EVENTS, event.kind()));
    }
    Set<Entry> entries = Entry.groupCommon(fields.entries(), "every event");
    entries.addAll(kinds);
    return entries;
  }

  private static List<Method> factories(Path classes) throws IOException {
    List<String> names;
    try (Stream<Path> files = Files.walk(classes)) {
      names =
          files
              .map(file -> classes.relativize(file).toString())
              .filter(name -> name.matches(".*Events\\.class"))
              .map(name -> name.replace(".class", "").replace('/', '.'))
              .sorted()
              .toList();
    }
    return names.stream()
        .flatMap(name -> Stream.of(load(name).getDeclaredMethods()))
        .filter(method -> method.getReturnType() == NodeEvent.class)
        .toList();
  }

  private static Class<?> load(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new AssertionError(name + " is not on the class path", e);
    }
  }

  private static NodeEvent example(Method factory) throws ReflectiveOperationException {
    factory.setAccessible(true);
    return (NodeEvent)
        factory.invoke(
            null, Stream.of(factory.getParameters()).map(EventFields::example).toArray());
  }

  private static Object example(Parameter parameter) {
    Class<?> type = parameter.getType();
    if (type.isEnum()) {
      return type.getEnumConstants()[0];
    }
    if (type == String.class) {
      return "text";
    }
    if (type == boolean.class) {
      return true;
    }
    if (type == int.class) {
      return 1;
    }
    if (type == long.class || type == Long.class) {
      return 1L;
    }
    if (type == List.class) {
      boolean isOfNumbers = parameter.getParameterizedType().toString().contains("Long");
      return List.of(isOfNumbers ? 1L : "text");
    }
    throw new IllegalArgumentException("no example of " + parameter + ": add its type here");
  }
}
