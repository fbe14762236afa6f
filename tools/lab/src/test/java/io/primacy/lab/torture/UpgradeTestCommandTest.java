package io.primacy.lab.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class UpgradeTestCommandTest {

  @TempDir Path build;

  @Test
  void aBuildWithoutTheStoreIsRefused() throws IOException {
    Files.createDirectories(build.resolve("tools/lab/target/dist/lib"));
    Files.createDirectories(build.resolve("election-node/target/dist/backends/postgres"));
    StringWriter errors = new StringWriter();

    int exitCode =
        new CommandLine(new UpgradeTestCommand())
            .setErr(new PrintWriter(errors))
            .execute("--from", build.toString(), "--backend", "raft");

    assertEquals(CommandLine.ExitCode.USAGE, exitCode);
    String expected =
        "--backend = raft: the build in "
            + build
            + " does not have this store. Run './primacy demo --backend raft --help' there, or"
            + " name a later version.";
    assertThat(errors.toString()).contains(expected);
  }
}
