package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the names in docs/internals/audit.md in step with the code and the model. */
class AuditPageTest {

  private static final Path PAGE = Path.of("../../docs/internals/audit.md");
  private static final Path MODEL = Path.of("../../docs/model/election.pml");
  private static final String ROW_OF_STORE = "\\| (?:Raft|Atomix|ZooKeeper)[ ,].*";
  private static final String OTHER_AREAS = "(?s)(## Beyond the election.*?)(?=\n## )";
  private static final List<String> OTHER_MODULES =
      List.of(
          "election-api",
          "extensions/jdbc",
          "extensions/node",
          "extensions/postgres",
          "extensions/service",
          "extensions/fence-jdbc",
          "extensions/spring-boot-starter",
          "tests/simulation");
  private static final List<String> PACKAGES =
      List.of(
          "",
          "core.admin.",
          "core.election.",
          "core.loop.",
          "core.move.",
          "core.node.",
          "core.record.",
          "core.safety.",
          "core.session.",
          "core.store.",
          "internal.admin.",
          "internal.stores.",
          "internal.text.",
          "spi.");

  @Test
  void everyClassExists() throws IOException {
    assertThat(find("`([A-Z][a-z]\\w*)`", electionPart()))
        .isNotEmpty()
        .allMatch(name -> classes(name).count() == 1);
  }

  @Test
  void everyMethodAndTestExists() throws IOException {
    assertThat(find("`([A-Z]\\w*\\.\\w+)`", electionPart()))
        .isNotEmpty()
        .allMatch(AuditPageTest::exists);
  }

  @Test
  void thePageNamesExactlyTheChecksOfTheModel() throws IOException {
    String macro = "\\b(NO_[A-Z_]+)";
    assertThat(find(macro, electionPart()))
        .isNotEmpty()
        .hasSameElementsAs(find(macro, Files.readString(MODEL)));
  }

  /* The stores are not on this module's class path, so this reads their sources. */
  @Test
  void everyMethodAndTestOfTheStoresExists() throws IOException {
    List<String> rows = find("(?m)^(" + ROW_OF_STORE + ")", Files.readString(PAGE));

    assertThat(rows).isNotEmpty();
    for (String row : rows) {
      String store = row.split("\\|", -1)[1].strip().toLowerCase(Locale.ROOT);
      for (String name : find("`([\\w.]+)`", row)) {
        String[] parts = name.split("\\.", 2);
        assertThat(source(store, parts[0])).content().contains(" " + parts[parts.length - 1]);
      }
    }
  }

  @Test
  void everyMethodAndTestOfTheOtherAreasExists() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String module : OTHER_MODULES) {
      try (Stream<Path> files = Files.walk(Path.of("../..", module, "src"))) {
        files.forEach(sources::add);
      }
    }
    String section = find(OTHER_AREAS, Files.readString(PAGE)).get(0);

    assertThat(find("`(\\w+\\.\\w+)`", section))
        .isNotEmpty()
        .allSatisfy(name -> {
          String[] parts = name.split("\\.", 2);
          assertThat(sources.stream().filter(file -> file.endsWith(parts[0] + ".java")))
              .anySatisfy(file -> assertThat(file).content().contains(" " + parts[1] + "("));
        });
  }

  private static Path source(String store, String type) {
    boolean isShared = store.contains(",");
    return Path.of(
        "../../election-" + (isShared ? "api" : store),
        type.endsWith("Test") ? "src/test/java" : "src/main/java",
        "io/primacy/election",
        isShared ? "spi/embedded" : store,
        type + ".java");
  }

  private static String electionPart() throws IOException {
    return Files.readString(PAGE)
        .replaceAll("(?m)^" + ROW_OF_STORE, "")
        .replaceAll(OTHER_AREAS, "");
  }

  private static boolean exists(String qualified) {
    String[] names = qualified.split("\\.", 2);
    return classes(names[0])
        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
        .filter(method -> method.isAnnotationPresent(Test.class) == names[0].endsWith("Test"))
        .map(Method::getName)
        .anyMatch(names[1]::equals);
  }

  private static Stream<Class<?>> classes(String simpleName) {
    Module module = AuditPageTest.class.getModule();
    return PACKAGES.stream()
        .flatMap(each ->
            Stream.ofNullable(Class.forName(module, "io.primacy.election." + each + simpleName)));
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
  }
}
