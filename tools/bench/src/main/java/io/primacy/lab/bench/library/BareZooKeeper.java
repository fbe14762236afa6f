package io.primacy.lab.bench.library;

import io.primacy.lab.cluster.Threads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** ZooKeeper's client without an election library. */
public final class BareZooKeeper {

  public static final String NAME = "bare ZooKeeper";

  private static final byte[] CONTENT = new byte[200]; // The approximate size of election records.
  private static final int LIMIT_SECONDS = 30;
  private static final Duration SESSION = Duration.ofSeconds(4);

  private BareZooKeeper() {}

  /** Connects. */
  static ZooKeeper open(String connect, Duration session) throws Exception {
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper client =
        new ZooKeeper(connect, (int) session.toMillis(), event -> connected.countDown());
    if (!connected.await(LIMIT_SECONDS, TimeUnit.SECONDS)) {
      client.close();
      throw new IllegalStateException("No ZooKeeper at " + connect);
    }
    return client;
  }

  /** A baseline for handover times: one client writes, and another one is notified and reads. */
  public static final class Transfer implements AutoCloseable {

    private static final String NODE = "/bare";

    private final ZooKeeper writer;
    private final ZooKeeper reader;
    private int version;
    private volatile CompletableFuture<Long> read = new CompletableFuture<>();

    public Transfer(String connect) throws Exception {
      writer = open(connect, SESSION);
      reader = open(connect, SESSION);
      writer.create(NODE, CONTENT, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      readAndWatch();
      read.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }

    /** The nanoseconds from the call of the write to the end of the read. */
    public long measure() throws Exception {
      CompletableFuture<Long> next = new CompletableFuture<>();
      read = next;
      long begun = System.nanoTime();
      version = writer.setData(NODE, CONTENT, version).getVersion();
      return next.get(LIMIT_SECONDS, TimeUnit.SECONDS) - begun;
    }

    private void readAndWatch() {
      reader.getData(
          NODE,
          event -> readAndWatch(),
          (code, path, context, data, stat) -> read.complete(System.nanoTime()),
          null);
    }

    @Override
    public void close() {
      try {
        writer.close();
        reader.close();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt(); // The server expires the sessions.
      }
    }
  }

  /** Writes a record about a hundred times a second, and resumes after an outage. */
  public static final class Traffic implements AutoCloseable {

    private static final String NODE = "/traffic";
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final ZooKeeper client;
    private final Thread thread = Threads.create("writes-to-zookeeper", this::write);
    private volatile boolean closed;
    private final AtomicLong writes = new AtomicLong();

    public Traffic(String connect) throws Exception {
      client = open(connect, Duration.ofMinutes(1)); // The session outlasts every outage.
      client.create(NODE, CONTENT, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      thread.start();
    }

    private void write() {
      while (!closed) {
        try {
          client.setData(NODE, CONTENT, -1);
          writes.incrementAndGet();
        } catch (KeeperException _) {
          // The server is restarting. The client reconnects by itself.
        } catch (InterruptedException _) {
          return;
        }
        try {
          Thread.sleep(PAUSE);
        } catch (InterruptedException _) {
          return;
        }
      }
    }

    /** The number of writes that were confirmed. */
    public long writes() {
      return writes.get();
    }

    @Override
    public void close() {
      closed = true;
      thread.interrupt();
      try {
        thread.join();
        client.close();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt(); // The server expires the session.
      }
    }
  }
}
