package io.primacy.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps the Javadoc that a newcomer reads first in step with the code. */
class JavadocTest {

  private static final Path SOURCES = Path.of("src/main/java/io/primacy/election");
  private static final Pattern EXAMPLE = Pattern.compile("(?s)<pre>\\{@code(.*?)}</pre>");
  private static final List<String> MAIN_TYPES =
      List.of(
          "Candidacy",
          "Contender",
          "Elections",
          "ElectionsConfig",
          "LeaderElection",
          "Leadership",
          "Locks",
          "Operations",
          "Shards");

  /* What the examples assume that the application has. */
  private static final String APPLICATION =
      """
      import io.primacy.election.*;
      import java.time.*;
      import java.util.*;
      import java.util.concurrent.*;

      class Examples {
        interface Ledger {
          void startPosting(Leadership leadership);
          void stopPosting();
          void postNext(FencingToken token);
          void debit(String account, int amount, FencingToken token);
        }
        record FlowWorker(String shard) implements ShardWorker {
          public void granted(OwnedShard owned) {}
          public void revoked(OwnedShard owned, EndReason reason) {}
        }
        Ledger ledger;
        Elections elections;
        Contender contender;
        Leadership leadership;
        boolean isBigMachine;
        CountDownLatch shutdown;
        void logAndBackOff(Exception e) {}
      """;

  @Test
  void eachMainTypeHasAnExampleThatCompiles(@TempDir Path directory) throws IOException {
    StringBuilder source = new StringBuilder(APPLICATION);
    for (String type : MAIN_TYPES) {
      Matcher example = EXAMPLE.matcher(Files.readString(SOURCES.resolve(type + ".java")));
      assertThat(example.find()).as(type + " has an example").isTrue();
      String code = example.group(1).replaceAll("(?m)^ \\*", "");
      source.append("void of%s() throws Exception {%s}%n".formatted(type, code));
    }
    Path file = Files.writeString(directory.resolve("Examples.java"), source + "}");
    ByteArrayOutputStream errors = new ByteArrayOutputStream();

    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, "-proc:none", "-cp", "target/classes", file.toString());

    assertThat(result).as(errors.toString(StandardCharsets.UTF_8)).isZero();
  }

  @Test
  void theOverviewOfTheSpiPlacesEveryPublicType() throws IOException {
    String overview = Files.readString(SOURCES.resolve("spi/package-info.java"));
    try (Stream<Path> files = Files.list(SOURCES.resolve("spi"))) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString().replace(".java", "");
        if (Files.isDirectory(file) || Files.readString(file).contains("\npublic ")) {
          assertThat(overview).containsPattern("\\b" + name + "}");
        }
      }
    }
  }
}
