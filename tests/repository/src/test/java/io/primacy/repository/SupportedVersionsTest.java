package io.primacy.repository;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class SupportedVersionsTest {

  private static final Path ROOT = Path.of("../..");

  @Test
  void theTestedVersionsAreListedAsSupported() throws IOException {
    String versions = Files.readString(ROOT.resolve("pom.xml"));
    String list = Files.readString(ROOT.resolve("docs/reference/versions.md"));
    Map.of(
            "JDK", "maven.compiler.release>(\\d+)",
            "ZooKeeper", "zookeeper.version>(\\d+\\.\\d+)",
            "PostgreSQL, as store", "postgres.version>(\\d+)",
            "PostgreSQL, for fencing and health checks", "postgres.version>(\\d+)",
            "JGroups-raft, inside the nodes", "jgroups-raft.version>(\\d+\\.\\d+)",
            "Atomix, inside the nodes", "atomix.version>(\\d+\\.\\d+)",
            "Spring Boot", "spring-boot.version>(\\d+\\.\\d+)")
        .forEach((component, property) -> {
          Matcher version = Pattern.compile(property).matcher(versions);
          assertTrue(version.find(), property);
          Pattern row =
              Pattern.compile(
                  "\\| " + component + " \\| [^|]*\\b" + Pattern.quote(version.group(1)) + "\\b");
          assertTrue(
              row.matcher(list).find(), () -> "missing: " + component + " " + version.group(1));
        });
  }
}
