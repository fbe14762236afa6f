package io.primacy.election.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The project for a new store. {@code .ci/vendor} builds it with Maven. */
class NewBackendTest {

  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"", "--blocking"})
  void theProjectCompiles(String option) throws Exception {
    List<String> options = new ArrayList<>(List.of("mariadb", "com.example.store"));
    if (!option.isEmpty()) {
      options.add(0, option);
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
        assertThat(text).doesNotContain("@version@").doesNotContain("@repositories@");
        if (file.startsWith(project.resolve("src")) && file.toString().endsWith(".java")) {
          assertThat(text).startsWith("package com.example.store;");
          arguments.add(file.toString());
        }
      }
    }
    int result =
        ToolProvider.getSystemJavaCompiler().run(null, out, out, arguments.toArray(String[]::new));
    assertEquals(0, result, text());
    Path classes = directory.resolve("classes/com/example/store");
    assertEquals(option.isEmpty(), Files.exists(classes.resolve("MariadbBackend.class")));
    assertEquals(!option.isEmpty(), Files.exists(classes.resolve("MariadbConnection.class")));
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
