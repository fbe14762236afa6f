package io.primacy.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the BOM that an ordinary build installs. .ci/applications starts applications with it. */
class BomTest {

  private static final Pattern GROUP = Pattern.compile("<groupId>(.*)</groupId>");

  @Test
  void theBomManagesOnlyPrimacysArtifacts() throws IOException {
    String bom = Files.readString(Path.of("../../packaging/bom/target/published-pom.xml"));

    assertThat(bom).contains("primacy-election-api").doesNotContain("<parent>");
    assertThat(GROUP.matcher(bom).results().map(group -> group.group(1)))
        .containsOnly("io.primacy");
  }
}
