package io.primacy.election.node.exec;

import io.primacy.election.node.config.ReadyConfig;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds out whether a program accepts work: by a port, an HTTP request or a line that it prints.
 */
final class ReadyCheck {

  private static final int TIMEOUT_MILLIS = 1_000;
  private static final int FIRST_ERROR_STATUS = 400;

  private final Optional<ReadyConfig> config;
  private final Optional<ProgramOutput> output;

  /**
   * Creates the check without running it.
   *
   * @param outputLost called when output of the program cannot be written for the first time
   */
  ReadyCheck(Optional<ReadyConfig> config, Consumer<IOException> outputLost) {
    this.config = config;
    this.output =
        config.flatMap(ReadyConfig::output).map(text -> new ProgramOutput(text, outputLost));
  }

  /** Returns whether the output of the program must pass through this process. */
  boolean readsOutput() {
    return output.isPresent();
  }

  Duration timeout() {
    return config.map(ReadyConfig::within).orElse(Duration.ZERO);
  }

  /** Starts forwarding and searching the program's output, if readiness depends on it. */
  void watchOutput(Process program) {
    output.ifPresent(reader -> {
      reader.startForwarding(program.getInputStream(), new FileOutputStream(FileDescriptor.out));
      reader.startForwarding(program.getErrorStream(), new FileOutputStream(FileDescriptor.err));
    });
  }

  /**
   * Checks once whether the program is ready. Connecting and reading each time out after a second.
   */
  boolean isReady() {
    return config.isEmpty()
        || output.filter(ProgramOutput::hasText).isPresent()
        || config.get().port().filter(ReadyCheck::acceptsConnections).isPresent()
        || config.get().http().filter(ReadyCheck::respondsWithoutError).isPresent();
  }

  /** Waits briefly for the remaining output, after the program has exited. */
  void close() {
    output.ifPresent(ProgramOutput::close);
  }

  private static boolean acceptsConnections(int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean respondsWithoutError(URI address) {
    try {
      HttpURLConnection connection = (HttpURLConnection) address.toURL().openConnection();
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      try {
        return connection.getResponseCode() < FIRST_ERROR_STATUS;
      } finally {
        connection.disconnect();
      }
    } catch (IOException _) {
      return false;
    }
  }
}
