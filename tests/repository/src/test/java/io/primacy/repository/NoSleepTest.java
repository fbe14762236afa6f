package io.primacy.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The library runs on its own event loops and on the application's threads, and a sleep would stall
 * them.
 */
class NoSleepTest {

  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

  /* These modules are programs with their own threads. The others run inside applications. */
  private static final List<String> PROGRAMS = List.of("extensions/node", "tools", "tck", "tests");

  private static final Pattern SLEEP = Pattern.compile("Thread\\.sleep|TimeUnit\\.\\w+\\.sleep");
  private static final Pattern MODULE = Pattern.compile("<module>([\\w/-]+)</module>");

  @Test
  void theLibraryNeverSleeps() {
    List<Path> library =
        javaFiles("src/main").stream()
            .filter(file -> PROGRAMS.stream().noneMatch(ROOT.relativize(file)::startsWith))
            .toList();
    assertEquals(List.of(), matches(library, SLEEP));
  }

  private static List<String> matches(List<Path> files, Pattern unwanted) {
    return inEach(
        files,
        file ->
            lines(file).stream()
                .filter(line -> unwanted.matcher(line).find())
                .findFirst()
                .map(String::strip)
                .orElse(""));
  }

  private static List<String> inEach(List<Path> files, Function<Path, String> complaint) {
    return files.stream()
        .map(file -> ROOT.relativize(file) + ": " + complaint.apply(file))
        .filter(found -> !found.endsWith(": "))
        .toList();
  }

  private static List<Path> javaFiles(String below) {
    List<Path> modules = modules();
    List<Path> found =
        files(".java").stream()
            .filter(file -> modules.stream().anyMatch(file::startsWith))
            .filter(file -> file.toString().contains(below))
            .toList();
    assertThat(found.size())
        .as(() -> "only " + found.size() + " Java files were found")
        .isGreaterThan(50);
    return found;
  }

  /* The default build and the benchmarks; the modules of other profiles answer for themselves. */
  private static List<Path> modules() {
    String pom = text(ROOT.resolve("pom.xml"));
    int bench = pom.indexOf("<id>bench</id>");
    return MODULE
        .matcher(
            pom.substring(0, pom.indexOf("<profiles>"))
                + pom.substring(bench, pom.indexOf("</profile>", bench)))
        .results()
        .map(module -> ROOT.resolve(module.group(1)))
        .toList();
  }

  private static List<Path> files(String ending) {
    try (Stream<Path> walk = Files.walk(ROOT)) {
      return walk.filter(file -> file.toString().endsWith(ending))
          .filter(file -> !file.toString().contains("/target/"))
          .filter(Files::isRegularFile)
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> lines(Path file) {
    return text(file).lines().toList();
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
