package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the names in docs/internals/audit.md in step with the code and the model. */
class AuditPageTest {

  private static final Path PAGE = Path.of("../../docs/internals/audit.md");
  private static final Path MODEL = Path.of("../../docs/model/election.pml");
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
          "internal.",
          "spi.");

  @Test
  void everyClassExists() throws IOException {
    assertThat(find("`([A-Z][a-z]\\w*)`", PAGE))
        .isNotEmpty()
        .allMatch(name -> classes(name).count() == 1);
  }

  @Test
  void everyMethodAndTestExists() throws IOException {
    assertThat(find("`([A-Z]\\w*\\.\\w+)`", PAGE)).isNotEmpty().allMatch(AuditPageTest::exists);
  }

  @Test
  void thePageNamesExactlyTheChecksOfTheModel() throws IOException {
    String macro = "\\b(NO_[A-Z_]+)";
    assertThat(find(macro, PAGE)).isNotEmpty().hasSameElementsAs(find(macro, MODEL));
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
        .flatMap(
            each ->
                Stream.ofNullable(
                    Class.forName(module, "io.primacy.election." + each + simpleName)));
  }

  private static List<String> find(String regex, Path file) throws IOException {
    return Pattern.compile(regex)
        .matcher(Files.readString(file))
        .results()
        .map(found -> found.group(1))
        .toList();
  }
}
