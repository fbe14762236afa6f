package io.primacy.lab.cluster;

import io.primacy.testing.Platform;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Loopback ports that neither accept nor refuse connections, like the ports of a machine without
 * power. After the loss of only a process, the kernel refuses connections at once.
 */
final class SilentPorts implements AutoCloseable {

  private static final int CONNECT_MILLIS = 100; // Only a dropped request takes longer on loopback.
  private static final int MAX_CONNECTIONS = 100; // More than the queue of one socket holds.
  private static final long RELEASE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long RETRY_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private final List<ServerSocket> sockets = new ArrayList<>();

  private SilentPorts() {}

  /** Takes over the ports of a killed process as soon as the kernel releases them. */
  static SilentPorts takeOver(List<Integer> ports) {
    SilentPorts silent = new SilentPorts();
    try {
      for (int port : ports) {
        silent.sockets.add(listen(port));
      }
      // Other kernels may refuse connections to a full queue. There, the ports just never answer.
      if (Platform.isLinux()) {
        for (ServerSocket socket : silent.sockets) {
          fillQueue(socket);
        }
      }
      return silent;
    } catch (IOException e) {
      silent.close();
      throw new ClusterException("Cannot take over ports " + ports + ": " + e.getMessage() + ".");
    }
  }

  @Override
  public void close() {
    for (ServerSocket socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new ClusterException("Cannot release port " + socket.getLocalPort() + ": " + e + ".");
      }
    }
  }

  private static ServerSocket listen(int port) throws IOException {
    long end = System.nanoTime() + RELEASE_NANOS;
    while (true) {
      try {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
      } catch (BindException e) {
        if (System.nanoTime() - end > 0) {
          throw e;
        }
        // Thread.sleep takes at least 1 ms, in which peers would see refused connections.
        LockSupport.parkNanos(RETRY_NANOS);
      }
    }
  }

  /* The kernel drops connection requests when the queue of unaccepted connections is full. */
  private static void fillQueue(ServerSocket socket) throws IOException {
    for (int i = 0; i < MAX_CONNECTIONS; i++) {
      try (Socket client = new Socket()) {
        client.connect(
            new InetSocketAddress(socket.getInetAddress(), socket.getLocalPort()), CONNECT_MILLIS);
      } catch (SocketTimeoutException dropped) {
        return;
      }
    }
    throw new IOException("the queue of port " + socket.getLocalPort() + " does not fill up");
  }
}
