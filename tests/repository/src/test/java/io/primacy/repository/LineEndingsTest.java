package io.primacy.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** By default, Git for Windows checks text out with CRLF, which bash in WSL cannot run. */
class LineEndingsTest {

  @TempDir Path clone;

  @Test
  void aScriptKeepsItsLineFeeds() throws Exception {
    assertSurvivesCheckout("primacy", "#!/usr/bin/env bash\ntrue\n");
  }

  @Test
  void storedDataKeepsEveryByte() throws Exception {
    assertSurvivesCheckout("tests/system/src/test/resources/stored/release/rows.sql", "a\r\nb\n");
  }

  private void assertSurvivesCheckout(String name, String content) throws Exception {
    Files.copy(Path.of("../../.gitattributes"), clone.resolve(".gitattributes"));
    Path file = clone.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
    git("init");
    git("add", ".");
    Files.delete(file);

    git("checkout", "--", name);

    assertThat(Files.readString(file)).isEqualTo(content);
  }

  private void git(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("git", "-c", "core.autocrlf=true"));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(clone.toFile());
    // Inside a Git hook, these would point to the real repository.
    builder.environment().keySet().removeIf(variable -> variable.startsWith("GIT_"));
    Process git = builder.start();
    assertThat(git.waitFor(2, TimeUnit.MINUTES)).as("%s has ended", command).isTrue();
    assertThat(git.exitValue()).as("%s", git.errorReader().lines().toList()).isZero();
  }
}
