package io.primacy.lab.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes a server look as if each write took a certain time, and as if it answered in order: after a
 * request that contains a record, all answers on that connection are held back for this time.
 */
final class SlowWriteProxy implements AutoCloseable {

  private final ServerSocket listening;
  private final ExecutorService readers = Executors.newCachedThreadPool();
  private volatile Duration delay = Duration.ZERO;

  SlowWriteProxy(int targetPort) throws IOException {
    listening = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    readers.submit(() -> accept(targetPort));
  }

  String address() {
    return "127.0.0.1:" + listening.getLocalPort();
  }

  void delayWrites(Duration by) {
    delay = by;
  }

  private Void accept(int targetPort) throws IOException {
    while (true) {
      Socket client = listening.accept();
      try {
        Socket server = new Socket(InetAddress.getLoopbackAddress(), targetPort);
        client.setTcpNoDelay(true);
        server.setTcpNoDelay(true);
        AtomicLong silentUntil = new AtomicLong(System.nanoTime());
        readers.submit(() -> forwardRequests(client, server, silentUntil));
        readers.submit(() -> forwardAnswers(server, client, silentUntil));
      } catch (IOException serverIsDown) {
        client.close();
      }
    }
  }

  private Void forwardRequests(Socket client, Socket server, AtomicLong silentUntil)
      throws IOException {
    try (server) {
      InputStream in = client.getInputStream();
      byte[] buffer = new byte[65_536];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        if (new String(buffer, 0, count, ISO_8859_1).contains("primacy/1")) {
          silentUntil.set(System.nanoTime() + delay.toNanos());
        }
        server.getOutputStream().write(buffer, 0, count);
      }
      return null;
    }
  }

  private static Void forwardAnswers(Socket server, Socket client, AtomicLong silentUntil)
      throws IOException {
    ExecutorService inOrder = Executors.newSingleThreadExecutor();
    try (client) {
      InputStream in = server.getInputStream();
      byte[] buffer = new byte[65_536];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        byte[] data = Arrays.copyOf(buffer, count);
        long due = silentUntil.get();
        inOrder.submit(() -> sendAt(due, client, data));
      }
      return null;
    } finally {
      inOrder.shutdownNow();
    }
  }

  private static Void sendAt(long due, Socket client, byte[] data)
      throws IOException, InterruptedException {
    TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
    client.getOutputStream().write(data);
    return null;
  }

  @Override
  public void close() throws IOException {
    listening.close();
    readers.shutdown();
  }
}
