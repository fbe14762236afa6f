package io.primacy.election.tck.internal.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A TCP proxy for a server on this machine that can drop, delay and split data and reset
 * connections.
 *
 * <p>It listens on a free port of 127.0.0.1. All methods may be called from any thread. A fault
 * applies to data that arrives after the call.
 */
public final class TcpProxy implements AutoCloseable {

  private static final int BUFFER_BYTES = 64 * 1024;
  private static final int MAX_COUNTED_BYTES = 256;
  // Connecting needs a timeout, because a powered-off server neither accepts nor refuses.
  private static final int CONNECT_TIMEOUT_MILLIS = 1_000;
  private static final long DRIP_INTERVAL_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

  private final ServerSocket serverSocket;
  private final InetSocketAddress target;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Set<Socket> silencedSockets = ConcurrentHashMap.newKeySet();

  private final AtomicLong attempts = new AtomicLong();
  private final List<Counted> counters = new CopyOnWriteArrayList<>();
  private final Object holdLock = new Object();
  private boolean holdsRequests; // Guarded by holdLock.

  private volatile boolean refuses;
  private volatile boolean dropsRequests;
  private volatile boolean dropsAnswers;
  private volatile long delayNanos;
  private volatile boolean drips;

  /** Starts a proxy for a port of 127.0.0.1. */
  public TcpProxy(int targetPort) throws IOException {
    this(new InetSocketAddress(InetAddress.getLoopbackAddress(), targetPort));
  }

  public TcpProxy(InetSocketAddress target) throws IOException {
    this.target = target;
    this.serverSocket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    start("accept", this::accept);
  }

  /** Returns the address of the proxy, as {@code host:port}. */
  public String connect() {
    return "127.0.0.1:" + serverSocket.getLocalPort();
  }

  /** Returns how often a client has tried to connect. */
  public long attempts() {
    return attempts.get();
  }

  /** Drops all data in both directions. The connections stay open. */
  public void dropAll() {
    dropsRequests = true;
    dropsAnswers = true;
  }

  /** Drops the data from clients. */
  public void dropRequests() {
    dropsRequests = true;
  }

  /** Drops the data from the server. */
  public void dropAnswers() {
    dropsAnswers = true;
  }

  /** Holds the data from clients until {@link #release}. The connections stay open. */
  public void holdRequests() {
    synchronized (holdLock) {
      holdsRequests = true;
    }
  }

  /** Forwards the held data, even if the client has closed the connection. */
  public void release() {
    synchronized (holdLock) {
      holdsRequests = false;
      holdLock.notifyAll();
    }
  }

  /**
   * Counts how often clients send certain bytes from now on, including dropped data. Finds nothing
   * in encrypted or compressed connections.
   *
   * @param content at most {@value #MAX_COUNTED_BYTES} bytes
   */
  public LongSupplier countRequests(byte[] content) {
    if (content.length == 0 || content.length > MAX_COUNTED_BYTES) {
      throw new IllegalArgumentException(
          "Only 1 to " + MAX_COUNTED_BYTES + " bytes can be counted");
    }
    Counted counter = new Counted(new String(content, ISO_8859_1), new AtomicLong());
    counters.add(counter);
    return counter.count()::get;
  }

  /** Delays data in each direction, at most by twice this duration. */
  public void delay(Duration late) {
    delayNanos = late.toNanos();
  }

  /** Forwards one byte at a time, about ten thousand per second. */
  public void drip() {
    drips = true;
  }

  /**
   * Drops all data on the current connections until {@link #heal}, and does not tell one side when
   * the other closes. New connections are not affected.
   */
  public void silence() {
    silencedSockets.addAll(sockets);
  }

  /** Closes all connections. Active faults continue to apply to new connections. */
  public void reset() {
    // Removes them one by one, so that a connection opened in the meantime stays tracked.
    for (Socket socket : List.copyOf(sockets)) {
      closeQuietly(socket);
      sockets.remove(socket);
    }
    silencedSockets.clear();
  }

  /** Closes all present and new connections until {@link #heal}. */
  public void refuse() {
    refuses = true;
    reset();
  }

  /** Ends all faults and closes all connections, so that new ones are undisturbed. */
  public void heal() {
    dropsRequests = false;
    dropsAnswers = false;
    delayNanos = 0;
    drips = false;
    reset();
    // This must follow the reset, which could otherwise close the first new connection.
    refuses = false;
    release();
  }

  @Override
  public void close() throws IOException {
    serverSocket.close();
    heal();
  }

  private void accept() throws IOException {
    while (!serverSocket.isClosed()) {
      Socket client = serverSocket.accept();
      attempts.incrementAndGet();
      // A refused client is never connected to the server, whose accept queue would fill up while
      // it is suspended.
      if (refuses) {
        closeQuietly(client);
        continue;
      }
      try {
        connect(client);
      } catch (IOException _) {
        // The server is down. The client notices that its connection is closed.
        client.close();
      }
    }
  }

  private void connect(Socket client) throws IOException {
    Socket server = new Socket();
    try {
      server.connect(target, CONNECT_TIMEOUT_MILLIS);
    } catch (IOException e) {
      server.close();
      throw e;
    }
    client.setTcpNoDelay(true);
    server.setTcpNoDelay(true);
    sockets.add(client);
    sockets.add(server);
    if (refuses) { // Refusing began meanwhile, and its reset may have missed this connection.
      closeBoth(client, server);
      return;
    }
    start("requests", () -> pump(client, server, /* fromClient= */ true));
    start("answers", () -> pump(server, client, /* fromClient= */ false));
  }

  private void pump(Socket from, Socket to, boolean fromClient) throws IOException {
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      byte[] buffer = new byte[BUFFER_BYTES];
      String previousTail = "";
      int count = in.read(buffer);
      while (count >= 0) {
        if (fromClient) {
          previousTail = countOccurrences(previousTail, new String(buffer, 0, count, ISO_8859_1));
          awaitRelease();
        }
        WireThreads.sleep(delayNanos);
        if (!(fromClient ? dropsRequests : dropsAnswers) && !silencedSockets.contains(from)) {
          forward(out, buffer, count);
        }
        count = in.read(buffer);
      }
    } finally {
      if (silencedSockets.contains(from)) {
        closeQuietly(from);
      } else {
        closeBoth(from, to);
      }
    }
  }

  /*
   * Counts occurrences, treating each byte as one character. Content that spans two reads is found
   * on the second. Returns the tail of the data, to be passed to the next call.
   */
  private String countOccurrences(String previousTail, String chunk) {
    if (counters.isEmpty()) {
      return "";
    }
    String text = previousTail + chunk;
    for (Counted counter : counters) {
      int from = Math.max(0, previousTail.length() - counter.content().length() + 1);
      for (int at = text.indexOf(counter.content(), from);
          at >= 0;
          at = text.indexOf(counter.content(), at + 1)) {
        counter.count().incrementAndGet();
      }
    }
    return text.substring(Math.max(0, text.length() - MAX_COUNTED_BYTES));
  }

  private void awaitRelease() throws IOException {
    synchronized (holdLock) {
      while (holdsRequests) {
        try {
          holdLock.wait();
        } catch (InterruptedException _) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("The proxy was interrupted");
        }
      }
    }
  }

  private void forward(OutputStream out, byte[] buffer, int count) throws IOException {
    int sent = 0;
    while (sent < count) {
      int length = drips ? 1 : count - sent;
      out.write(buffer, sent, length);
      out.flush();
      sent += length;
      if (drips) {
        LockSupport.parkNanos(DRIP_INTERVAL_NANOS); // Thread.sleep takes at least 1 ms.
      }
    }
  }

  private void closeBoth(Socket from, Socket to) {
    closeQuietly(from);
    closeQuietly(to);
    sockets.remove(from);
    sockets.remove(to);
  }

  private static void start(String name, Body body) {
    WireThreads.start(
        "proxy-" + name,
        () -> {
          try {
            body.run();
          } catch (IOException _) {
            // One side has closed the connection.
          }
        });
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // The socket is closed anyway.
    }
  }

  /** Content, one character for each byte, and how often it was sent. */
  private record Counted(String content, AtomicLong count) {}

  private interface Body {
    void run() throws IOException;
  }
}
