package com.example.hotcold;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.primacy.election.tck.internal.wire.FreePorts;
import io.primacy.testing.JavaCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The built example in a directory of its own, with free ports and shorter times. */
final class ExampleCopy implements AutoCloseable {

  static final Path SOURCE = Path.of("..", "..", "examples", "hot-cold").toAbsolutePath();

  /** What Atomix needs outside the example's jar, whose manifest has the same. */
  static final List<String> OPENS =
      List.of(
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/java.util.concurrent.atomic=ALL-UNNAMED");

  private static final Path NODE = Path.of("../../extensions/node/target").toAbsolutePath();
  private static final Pattern PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:|clientPort=)\\d+");

  private final Path directory;
  private final Map<String, String> ports = new HashMap<>();
  private final List<Terminal> terminals = new ArrayList<>();

  ExampleCopy(Path directory) throws IOException {
    this.directory = directory;
    assertThat(SOURCE.resolve("target/hot-cold.jar"))
        .as("the example's jar: use Maven's goal verify, not test")
        .exists();
    Files.createSymbolicLink(directory.resolve("target"), SOURCE.resolve("target"));
    Path conf = Files.createDirectory(directory.resolve("conf"));

    try (Stream<Path> files = Files.list(SOURCE.resolve("conf"))) {
      for (Path file : files.toList()) {
        String text =
            PORT.matcher(Files.readString(file))
                .replaceAll(port ->
                    ports.computeIfAbsent(
                        port.group(), old -> FreePorts.inRows(1, 2).get(0).toString()))
                .replace("provider =", "timing.lease = 4s, provider =")
                .replace("hold-off = 5s", "hold-off = 1s");
        Files.writeString(conf.resolve(file.getFileName()), text);
      }
    }
  }

  /** Runs the one command in the README that contains this text. */
  Terminal run(String text) throws IOException {
    List<String> lines =
        Files.readAllLines(SOURCE.resolve("README.md")).stream()
            .filter(line -> line.startsWith("java ") && line.contains(text))
            .toList();
    assertThat(lines).as("commands with '%s'", text).hasSize(1);
    List<String> command =
        new ArrayList<>(
            List.of(JavaCommand.jdkTool("java"), "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    Stream.of(lines.get(0).replace("\"", "").split(" +")).skip(1).forEach(command::add);
    return start(command);
  }

  /** Runs an operator's command with one of the example's files. */
  Terminal primacy(String file, String command) throws IOException {
    return start(
        JavaCommand.of("io.primacy.election.node.Main")
            .classPath(NODE + "/dist/lib/*")
            .options(OPENS)
            .options(
                "-Dprimacy.backends="
                    + NODE
                    + "/dist/backends"
                    + File.pathSeparator
                    + NODE
                    + "/dist-atomix")
            .arguments(command.split(" "))
            .arguments("--wait", "60", "--config", file)
            .toList());
  }

  /** The free port that replaces one of the example. */
  String port(int original) {
    return ports.get(String.valueOf(original));
  }

  /** Runs any command in the example's folder. */
  Terminal start(List<String> command) throws IOException {
    Path log = directory.resolve(terminals.size() + ".log");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Terminal terminal = new Terminal(process, log);
    terminals.add(terminal);
    return terminal;
  }

  List<Terminal> terminals() {
    return terminals;
  }

  @Override
  public void close() throws IOException {
    terminals.forEach(Terminal::kill);
    for (Terminal terminal : terminals) {
      System.out.println(terminal.output());
    }
    Files.delete(directory.resolve("target"));
  }

  /** One command and what it has printed. */
  record Terminal(Process process, Path log) {

    String output() throws IOException {
      return Files.readString(log);
    }

    Terminal awaitOutput(String text) {
      await().untilAsserted(() -> assertThat(output()).contains(text));
      return this;
    }

    Terminal awaitNextEntry() throws IOException {
      int seen = output().length();
      await().untilAsserted(() -> assertThat(output().substring(seen)).contains("Booked entry"));
      return this;
    }

    /** Waits for this exit code, and returns the output. */
    String awaitExit(int code) throws IOException {
      await().until(() -> !process.isAlive());
      assertThat(process.exitValue()).as(output()).isEqualTo(code);
      return output();
    }

    /** Sends SIGTERM, which the JVM treats like Ctrl-C. */
    void stop() throws InterruptedException {
      process.destroy();
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the process has ended").isTrue();
    }

    void kill() {
      process.destroyForcibly().onExit().join();
    }
  }
}
