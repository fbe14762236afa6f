package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Settings;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.testcontainers.DockerClientFactory;
import org.w3c.dom.Document;

/** The project for a new store. {@code .ci/vendor} builds it with Maven. */
class NewBackendTest {

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"", "--blocking", "--containers", "--containers --blocking"})
  void theProjectCompiles(String option) throws Exception {
    List<String> options = new ArrayList<>(List.of("mariadb", "com.example.store"));
    if (!option.isEmpty()) {
      options.addAll(0, List.of(option.split(" ")));
    }
    assertEquals(0, NewBackend.run(directory, out, out, options.toArray(String[]::new)), text());

    Path project = directory.resolve("election-mariadb");
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-Werror", "-Xlint:all"));
    arguments.addAll(
        List.of(
            "-cp",
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
            "-d",
            directory.resolve("classes").toString()));
    try (Stream<Path> files = Files.walk(project)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(file);
        assertThat(text).as(file + ":\n" + text).doesNotContain("shelf").doesNotContain("Shelf");
        assertThat(text).doesNotContainPattern("@[a-z]+@");
        if (file.startsWith(project.resolve("src")) && file.toString().endsWith(".java")) {
          assertThat(text).startsWith("package com.example.store;");
          assertThat(Pattern.compile("Mariadb[A-Z]\\w+").matcher(text).results())
              .as("the classes that %s names", file)
              .allSatisfy(name ->
                  assertThat(project)
                      .isDirectoryRecursivelyContaining("glob:**/" + name.group() + ".java"));
          arguments.add(file.toString());
        }
      }
    }
    int result =
        ToolProvider.getSystemJavaCompiler().run(null, out, out, arguments.toArray(String[]::new));
    assertEquals(0, result, text());
    Path classes = directory.resolve("classes/com/example/store");
    boolean isBlocking = option.contains("--blocking");
    boolean usesContainers = option.contains("--containers");
    assertThat(classes.toFile().list())
        .containsExactlyInAnyOrder(
            "MariadbProvider.class",
            "MariadbTckTest.class",
            isBlocking ? "MariadbConnection.class" : "MariadbBackend.class",
            usesContainers ? "MariadbContainers.class" : "MariadbHarness.class");
    assertEquals(
        usesContainers ? DockerClientFactory.TESTCONTAINERS_VERSION : "",
        inPom(project, "dependencies/dependency[artifactId='testcontainers']/version"));
    assertThat(serversOfProvider("db1:1,db2:1")).containsExactlyInAnyOrder("db1:1", "db2:1");
  }

  private Set<String> serversOfProvider(String configured) throws Exception {
    URL[] classes = {directory.resolve("classes").toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
      ElectionProvider provider =
          loader
              .loadClass("com.example.store.MariadbProvider")
              .asSubclass(ElectionProvider.class)
              .getConstructor()
              .newInstance();
      return provider.servers(
          Settings.check(
              "", provider.settings(), Map.of("servers", configured), new ArrayList<>()));
    }
  }

  @ParameterizedTest
  @CsvSource({"etcd, jetcd-core", "sqlite, sqlite-jdbc"})
  void anExampleIsAProjectOfItsOwnThatRunsAllRules(String name, String library) throws Exception {
    assertEquals(0, NewBackend.run(directory, out, out, "mariadb"), text());

    Path examples = directory.resolve("election-mariadb/examples");
    assertThat(examples.toFile().list()).containsExactlyInAnyOrder("etcd", "sqlite");
    Path example = examples.resolve(name);
    assertThat(example.resolve(inPom(example, "build//java.util.logging.config.file")))
        .isNotEmptyFile();
    assertEquals("", inPom(example, "parent"));
    assertEquals("*", inPom(example, "properties/tck.rules"));
    assertEquals("true", inPom(example, "build//failIfNoTests"));
    assertEquals("", inPom(example, "dependencies/dependency[not(version)]"));
    assertThat(inPom(example, "dependencies/dependency[artifactId='" + library + "']/version"))
        .matches("[\\d.]+");
    try (Stream<Path> files = Files.walk(example)) {
      assertThat(files.filter(Files::isRegularFile))
          .anyMatch(file -> file.toString().endsWith("TckTest.java"))
          .allSatisfy(file -> assertThat(file).content().doesNotContain("@Tag", "org.jspecify"));
    }
  }

  @Test
  void theVendorsNamesMayContainThatOfTheTemplate() throws Exception {
    assertEquals(0, NewBackend.run(directory, out, out, "books", "com.bookshelf"), text());

    assertThat(directory.resolve("election-books/src/main/java/com/bookshelf/BooksProvider.java"))
        .content()
        .startsWith("package com.bookshelf;");
  }

  private static String inPom(Path project, String path) throws Exception {
    Document pom =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(project.resolve("pom.xml").toFile());
    return XPathFactory.newInstance().newXPath().evaluate("/project/" + path, pom);
  }

  @Test
  void anExistingProjectIsNotChanged() throws Exception {
    Files.createDirectory(directory.resolve("election-mariadb"));

    assertEquals(1, NewBackend.run(directory, out, out, "mariadb"));

    assertThat(text()).contains("election-mariadb exists");
  }

  @Test
  void aWrongNameShowsTheUsage() throws Exception {
    for (String wrong : List.of("MariaDB", "maria-db", "--help", "../x")) {
      assertEquals(2, NewBackend.run(directory, out, out, wrong));
    }
    assertEquals(2, NewBackend.run(directory, out, out));
    assertThat(text()).contains("Usage: java -jar");
  }

  @Test
  void theRepositoryOfThePublishedKitIsFound() throws Exception {
    Path versions = Files.createDirectories(directory.resolve("io/primacy/primacy-tck"));
    Path jar = versions.resolve("1.0/primacy-tck-1.0.jar");
    assertEquals(Optional.empty(), NewBackend.repositoryOf(jar));

    Files.createFile(versions.resolve("maven-metadata.xml"));

    assertEquals(Optional.of(directory), NewBackend.repositoryOf(jar));
  }

  private String text() {
    return printed.toString(StandardCharsets.UTF_8);
  }
}
