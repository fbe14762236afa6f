package io.primacy.lab.inventory;

import io.primacy.election.node.console.EventPrinter;
import io.primacy.election.node.console.NodeEvent;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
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
    for (Class<?> type : types(classes)) {
      StringWriter text = new StringWriter();
      NodeEvent event = example(type);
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

  private static List<Class<?>> types(Path classes) throws IOException, ClassNotFoundException {
    List<String> names;
    try (Stream<Path> files = Files.walk(classes)) {
      names =
          files
              .map(file -> classes.relativize(file).toString())
              .filter(name -> name.matches(".*Event\\$\\w+\\.class"))
              .map(name -> name.replace(".class", "").replace('/', '.'))
              .sorted()
              .toList();
    }
    Stream.Builder<Class<?>> found = Stream.builder();
    for (String name : names) {
      Class<?> type = Class.forName(name);
      if (type.isRecord() && NodeEvent.class.isAssignableFrom(type)) {
        found.add(type);
      }
    }
    return found.build().toList();
  }

  private static NodeEvent example(Class<?> type) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class[]::new);
    Constructor<?> constructor = type.getDeclaredConstructor(types);
    constructor.setAccessible(true);
    return (NodeEvent)
        constructor.newInstance(Stream.of(components).map(EventFields::example).toArray());
  }

  private static Object example(RecordComponent component) {
    Class<?> type = component.getType();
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
      boolean isOfNumbers = component.getGenericType().toString().contains("Long");
      return List.of(isOfNumbers ? 1L : "text");
    }
    throw new IllegalArgumentException("no example of " + component + ": add its type here");
  }
}
