package io.primacy.ledger;

import io.primacy.testing.JavaCommand;
import io.primacy.testing.ZooKeeperSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The main class of the processes that the tests start. They end even if the test is killed. */
public final class ChildProcess {

  static final List<String> QUICK_START =
      List.of(
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-XX:-UsePerfData",
          "-Xmn128m",
          "-Xmx512m",
          "-XX:MetaspaceSize=256m",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  private ChildProcess() {}

  /** A command for a JVM that starts quickly. Its class path must contain this class. */
  static JavaCommand command(String mainClass) {
    return JavaCommand.of(ChildProcess.class).options(QUICK_START).arguments(mainClass);
  }

  /** A command for a single ZooKeeper server. */
  static JavaCommand zookeeper(Path data, int port) throws IOException {
    Path file =
        ZooKeeperSetup.configure(
            data.resolve("zoo.cfg"), data.resolve("zookeeper"), 1, port, List.of());
    return command("org.apache.zookeeper.server.ZooKeeperServerMain").arguments(file.toString());
  }

  static Process start(JavaCommand command, Path log) throws IOException {
    return command
        .toProcessBuilder()
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  static void run(JavaCommand command, Path log) throws IOException, InterruptedException {
    Process process = start(command, log);
    if (!process.waitFor(5, TimeUnit.MINUTES) || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new IOException("A command failed or hung:\n" + Files.readString(log));
    }
  }

  public static void main(String[] arguments) throws ReflectiveOperationException {
    ProcessHandle.current()
        .parent()
        .orElseThrow()
        .onExit()
        .thenRun(() -> Runtime.getRuntime().halt(1));
    Class.forName(arguments[0])
        .getMethod("main", String[].class)
        .invoke(null, (Object) Arrays.copyOfRange(arguments, 1, arguments.length));
  }
}
