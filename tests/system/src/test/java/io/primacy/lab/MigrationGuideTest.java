package io.primacy.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the examples of docs/develop/migration.md that use Curator and Spring Integration. */
class MigrationGuideTest {

  private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

  private static final String CLASS_PATH =
      System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

  private static final String IMPORTS =
      """
      import io.primacy.election.*;
      import io.primacy.election.service.LockMigration;
      import java.util.function.BooleanSupplier;
      import org.apache.curator.framework.CuratorFramework;
      import org.apache.curator.framework.recipes.leader.LeaderLatch;
      import org.springframework.context.SmartLifecycle;
      import org.springframework.context.event.EventListener;
      import org.springframework.integration.leader.event.*;
      import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
      import org.springframework.stereotype.Component;
      """;

  private static final String METHOD =
      """
      abstract class Example {
        abstract void payNext();
        void run(CuratorFramework curator, Elections elections, BooleanSupplier running)
            throws Exception {
          %s
        }
      }
      """;

  private static final String PAYMENTS = "interface Payments { void start(); void stop(); }\n";

  @TempDir private Path directory;

  @Test
  void theExamplesCompile() throws IOException {
    String guide = Files.readString(Path.of("..", "..", "docs", "develop", "migration.md"));
    List<String> latch = examples(guide, "## From Curator LeaderLatch");
    List<String> integration = examples(guide, "## From Spring Integration");
    assertEquals(List.of(3, 3), List.of(latch.size(), integration.size()));
    for (String example : latch) {
      compile(IMPORTS + METHOD.formatted(example));
    }
    for (String example : integration) {
      compile(IMPORTS + PAYMENTS + example);
    }
  }

  private static List<String> examples(String guide, String heading) {
    String section =
        guide.substring(guide.indexOf(heading) + heading.length()).split("\n## ", 2)[0];
    return EXAMPLE.matcher(section).results().map((MatchResult found) -> found.group(1)).toList();
  }

  private void compile(String source) throws IOException {
    Path file = Files.writeString(directory.resolve("Example.java"), source);
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-d",
                directory.toString(),
                "-cp",
                CLASS_PATH,
                file.toString());
    assertEquals(0, result, source);
  }
}
