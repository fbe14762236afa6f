package io.primacy.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command line of a Java process with the JDK and, by default, the class path of this one. */
public final class JavaCommand {

  private final String mainClass;
  private final List<String> wrapper = new ArrayList<>();
  private final List<String> options = new ArrayList<>();
  private final List<String> arguments = new ArrayList<>();
  private String classPath = System.getProperty("java.class.path");

  private JavaCommand(String mainClass) {
    this.mainClass = mainClass;
  }

  public static JavaCommand of(Class<?> mainClass) {
    return of(mainClass.getName());
  }

  public static JavaCommand of(String mainClass) {
    return new JavaCommand(mainClass);
  }

  /** Returns the path of a program of this JDK, for example {@code keytool}. */
  public static String jdkTool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  /** Starts Java through another program, for example {@code env} or {@code setpriv}. */
  public JavaCommand wrappedIn(String... command) {
    wrapper.addAll(List.of(command));
    return this;
  }

  /** Adds options of the JVM. */
  public JavaCommand options(String... more) {
    return options(List.of(more));
  }

  /** Adds options of the JVM. */
  public JavaCommand options(List<String> more) {
    options.addAll(more);
    return this;
  }

  /** Replaces the class path. */
  public JavaCommand classPath(String entries) {
    classPath = entries;
    return this;
  }

  /** Adds arguments of the main class. */
  public JavaCommand arguments(String... more) {
    return arguments(List.of(more));
  }

  /** Adds arguments of the main class. */
  public JavaCommand arguments(List<String> more) {
    arguments.addAll(more);
    return this;
  }

  public List<String> toList() {
    List<String> command = new ArrayList<>(wrapper);
    command.add(jdkTool("java"));
    command.addAll(options);
    command.addAll(List.of("-cp", classPath, mainClass));
    command.addAll(arguments);
    return List.copyOf(command);
  }

  public ProcessBuilder toProcessBuilder() {
    return new ProcessBuilder(toList());
  }
}
