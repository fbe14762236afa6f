package io.primacy.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * A source file that supplies what the examples leave to the application. Each of its public nested
 * classes is an {@link ExampleNode}.
 *
 * <p>A line {@code #include FILE | TEXT [| OLD | NEW]...} stands for the example in FILE that
 * contains TEXT, with each OLD replaced by NEW.
 */
public enum Template {
  FAILING_VOTER("FailingVoter", "guice"),
  GUICE_VOTER("GuiceVoter", "guice"),
  PLAIN("Plain", "guice"),
  SERVERS("Servers", "fence-jdbc"),
  SHARD_NODE("ShardNode", "guice"),
  SPRING("Spring", "spring-boot-starter"),
  SPRING_VOTER("SpringVoter", "spring-boot-starter");

  static final Path FOLDER = Path.of("src/test/resources/manual");

  private static final Pattern INCLUDE = Pattern.compile("(?m)^ *#include (.*)$");

  final String className;
  private final String integration;

  Template(String className, String integration) {
    this.className = className;
    this.integration = integration;
  }

  Stream<Snippet> snippets() {
    return includes().results().map(Template::fields).map(line -> Snippet.find(line[0], line[1]));
  }

  public URLClassLoader compile(Path directory) throws IOException {
    String source = includes().replaceAll(line -> Matcher.quoteReplacement(expand(fields(line))));
    return compile(directory, source);
  }

  /** Compiles another source with this template's libraries. */
  URLClassLoader compile(Path directory, String source) throws IOException {
    Path file = Files.writeString(directory.resolve(className + ".java"), source);
    StringBuilder classPath =
        new StringBuilder(
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
    List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (Path library : libraries()) {
      classPath.append(File.pathSeparator).append(library);
      urls.add(library.toUri().toURL());
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, "-proc:none", "-cp", classPath.toString(), file.toString());
    assertThat(result).as(errors.toString(Charset.defaultCharset())).isZero();
    return new URLClassLoader(urls.toArray(URL[]::new), Template.class.getClassLoader());
  }

  /* Guice and Spring Boot stay off this module's class path, which its other tests give to nodes. */
  List<Path> libraries() {
    Path target = Snippet.ROOT.resolve(Path.of("extensions", integration, "target"));
    List<Path> libraries = new ArrayList<>(List.of(target.resolve("classes")));
    Path listed = target.resolve("compile-class-path.txt");
    if (Files.exists(listed)) {
      Stream.of(Snippet.read(listed).split(File.pathSeparator))
          .filter(entry -> !entry.matches(unwantedLibraries()))
          .forEach(entry -> libraries.add(Path.of(entry)));
    }
    return libraries;
  }

  /* The voter runs Spring Boot's own auto-configuration, which sets up every library that it finds. */
  private String unwantedLibraries() {
    return this == SPRING_VOTER
        ? ".*spring-(integration|jdbc|jms|kafka|web).*"
        : ".*spring-boot-(health|actuator).*";
  }

  private Matcher includes() {
    return INCLUDE.matcher(Snippet.read(FOLDER.resolve(className + ".template")));
  }

  private static String[] fields(MatchResult line) {
    return line.group(1).split(" \\| ", -1);
  }

  private static String expand(String[] fields) {
    String text = Snippet.find(fields[0], fields[1]).text();
    for (int i = 2; i < fields.length; i += 2) {
      assertThat(text).as(fields[0]).contains(fields[i]);
      text = text.replace(fields[i], fields[i + 1]);
    }
    return text;
  }
}
