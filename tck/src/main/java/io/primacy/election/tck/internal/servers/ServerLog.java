package io.primacy.election.tck.internal.servers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** The file in {@code target/tck} that keeps the output of one server. */
public record ServerLog(String server, Path file) {

  private static final int SHOWN_LINES = 20;
  private static final int SHOWN_BYTES = 64 * 1024;

  /** Creates an empty log, replacing any log from an earlier run. */
  public static ServerLog create(String provider, int number) {
    try {
      Path logs = Files.createDirectories(Path.of("target", "tck")).toAbsolutePath();
      ServerLog log =
          new ServerLog(
              provider + " server " + number, logs.resolve(provider + "-" + number + ".log"));
      log.clear();
      return log;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void clear() throws IOException {
    Files.write(file, new byte[0]);
  }

  void append(byte[] output) {
    try {
      Files.write(file, output, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public String lastLines() throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(Math.max(0, Files.size(file) - SHOWN_BYTES));
      List<String> lines = new String(in.readNBytes(SHOWN_BYTES), UTF_8).lines().toList();
      return String.join(
          "\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size()));
    }
  }

  /** Returns a message about a problem of the server, such as "exited", with its last output. */
  String explain(String problem) throws IOException {
    String output = lastLines();
    return output.isEmpty()
        ? "%s %s. It printed nothing.".formatted(server, problem)
        : "%s %s. Its last output, from %s:%n%s".formatted(server, problem, file, output);
  }
}
