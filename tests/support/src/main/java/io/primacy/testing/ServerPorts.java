package io.primacy.testing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Ports for this module's servers. Tests use the kit's {@code FreePorts}, which this module cannot
 * depend on. Both lock the port's byte in the same file, so they never choose the same port.
 */
public final class ServerPorts {

  // Below the ports of outgoing connections, one of which could take the port during a restart.
  private static final int FIRST = 20_000;
  private static final int END = 32_000;
  private static final int ATTEMPTS = 1000;

  private static @Nullable FileChannel locks; // Closing it would release every port.

  private ServerPorts() {}

  /** Reserves a free port of 127.0.0.1 until this process ends. */
  public static synchronized int reserve() throws IOException {
    if (locks == null) {
      Path file = Path.of("/tmp", "primacy-ports-of-" + System.getProperty("user.name"));
      locks = FileChannel.open(file, CREATE, WRITE);
    }
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      if (take(locks, port)) {
        return port;
      }
    }
    throw new IOException("Found no free port between " + FIRST + " and " + END);
  }

  private static boolean take(FileChannel file, int port) throws IOException {
    try {
      if (file.tryLock(port, 1, false) == null) {
        return false;
      }
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
      return true;
    } catch (OverlappingFileLockException | BindException taken) {
      return false;
    }
  }
}
