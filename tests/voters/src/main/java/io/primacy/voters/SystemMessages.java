package io.primacy.voters;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.function.Executable;

/** The C library's messages in the system's language. Each method causes its error to find out. */
public final class SystemMessages {

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private SystemMessages() {}

  /** "Address already in use". */
  public static String addressInUse() {
    return of(() -> {
      try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
        new ServerSocket(taken.getLocalPort(), 1, LOOPBACK).close();
      }
    });
  }

  /** "No space left on device". Needs Linux. */
  public static String noSpaceLeft() {
    return of(() -> Files.write(Path.of("/dev/full"), new byte[1], StandardOpenOption.WRITE));
  }

  /** "File too large". The limit applies to a whole process, so a shell causes this one. */
  public static String fileTooLarge() throws IOException {
    Path file = Files.createTempFile("too-large", "");
    String script = "trap '' XFSZ; ulimit -f 0; echo >\"$0\"";
    try (BufferedReader errors =
        new ProcessBuilder("bash", "-c", script, file.toString()).start().errorReader()) {
      String error = errors.lines().reduce("", (earlier, last) -> last);
      assertTrue(error.contains("echo"), error);
      // Some translations of bash add a full stop.
      return error.replaceAll("^.*: |\\.$", "");
    } finally {
      Files.delete(file);
    }
  }

  private static String of(Executable failing) {
    return String.valueOf(assertThrows(IOException.class, failing).getMessage());
  }
}
