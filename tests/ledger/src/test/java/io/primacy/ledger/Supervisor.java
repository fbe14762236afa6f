package io.primacy.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a server until the pipe from this JVM closes, so that it also ends if the test is killed.
 */
final class Supervisor {

  private static final String SCRIPT =
      "\"$@\" </dev/null & trap '' HUP INT TERM; read -r line; kill $!; wait";

  private Supervisor() {}

  static Process start(List<String> program, Path directory, Path log) throws IOException {
    List<String> command = new ArrayList<>(List.of("sh", "-c", SCRIPT, "supervisor"));
    command.addAll(program);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    // Variables such as PGHOST or ETCD_ENDPOINTS would override the configuration.
    builder.environment().keySet().retainAll(List.of("PATH"));
    return builder.start();
  }

  static void stop(Process supervisor) throws IOException {
    supervisor.getOutputStream().close();
    Timeline.waitFor("a server stops").until(() -> !supervisor.isAlive());
  }
}
