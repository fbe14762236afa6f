package io.primacy.lab.inventory;

import ch.qos.logback.classic.LoggerContext;
import io.primacy.election.node.console.LogConfigurator;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;

/** The system properties that set the log levels of a node, with their loggers and defaults. */
final class LogSettings {

  private LogSettings() {}

  /** Records which properties the log of a node reads. */
  static Set<Entry> all() {
    Set<String> names = new TreeSet<>();
    configure(
        new Properties() {
          @Override
          public synchronized String getProperty(String name) {
            names.add(name);
            return super.getProperty(name);
          }
        });
    Set<Entry> entries = new TreeSet<>();
    for (String name : names) {
      if (name.startsWith("primacy.")) {
        Properties changed = new Properties();
        changed.setProperty(name, "TRACE");
        LoggerContext before = configure(new Properties());
        configure(changed).getLoggerList().stream()
            .filter(logger -> "TRACE".equals(String.valueOf(logger.getLevel())))
            .forEach(logger -> {
              String level = before.getLogger(logger.getName()).getLevel() + "";
              String text = name + ": " + logger.getName() + ", " + level + " by default";
              entries.add(new Entry("Java properties", text));
            });
      }
    }
    return entries;
  }

  private static LoggerContext configure(Properties additional) {
    Properties system = System.getProperties();
    additional.putAll(withoutLog(system));
    System.setProperties(additional);
    try {
      LoggerContext context = new LoggerContext();
      LogConfigurator configurator = new LogConfigurator();
      configurator.setContext(context);
      configurator.configure(context);
      return context;
    } finally {
      System.setProperties(system);
    }
  }

  private static Properties withoutLog(Properties system) {
    Properties others = new Properties();
    system.forEach((name, value) -> {
      if (!String.valueOf(name).startsWith("primacy.log")) {
        others.put(name, value);
      }
    });
    return others;
  }
}
