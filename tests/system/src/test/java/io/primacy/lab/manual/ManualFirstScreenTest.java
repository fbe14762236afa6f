package io.primacy.lab.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.testing.Modules;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a newcomer sees first works as it stands. {@link ManualExamplesTest} runs the Java. */
final class ManualFirstScreenTest {

  private static final Pattern ARTIFACT = Pattern.compile("`io\\.primacy:primacy-([a-z-]+)`");
  private static final String APPLICATION =
      """
      import io.primacy.election.*;
      import io.primacy.election.service.*;

      class Application {
        interface Ledger {
          void run(FencingToken token) throws InterruptedException;
        }

        void run(java.util.Properties properties, Ledger ledger) {
          EXAMPLE
        }
      }
      """;

  @Test
  void theJavaCompilesWithOnlyTheArtifactsNamedAboveIt(@TempDir Path directory) throws IOException {
    String page = Snippet.read(Snippet.ROOT.resolve("README.md"));
    String above = page.substring(0, page.indexOf("```java"));
    List<String> modules = ARTIFACT.matcher(above).results().map(each -> each.group(1)).toList();
    assertThat(modules)
        .hasSize(2)
        .anyMatch(module -> above.contains(module.replace("election-", "provider = ")));
    String classPath =
        Stream.concat(modules.stream(), Stream.of("election-api")) // Both depend on it.
            .map(module -> Modules.folderOf(module).resolve("target/classes").toString())
            .collect(joining(File.pathSeparator));
    String example = Snippet.find("README.md", "Elections.open").text();
    Path source =
        Files.writeString(
            directory.resolve("Application.java"), APPLICATION.replace("EXAMPLE", example));

    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int code =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, "-cp", classPath, source.toString());

    assertThat(code).as(errors.toString(UTF_8)).isZero();
  }

  /* A viewer without CSS variables would paint everything black. */
  @ParameterizedTest
  @ValueSource(strings = {"failover.svg", "deployments.svg", "demo.svg"})
  void aPictureHasAPlainColourBeforeEachVariable(String name) {
    String picture = Snippet.read(Snippet.ROOT.resolve("docs").resolve(name));

    assertThat(picture.replaceAll("(fill|stroke): #\\w+; \\1: var", ""))
        .doesNotContainPattern("(fill|stroke): var");
  }
}
