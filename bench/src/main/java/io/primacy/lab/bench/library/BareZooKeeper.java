package io.primacy.lab.bench.library;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * ZooKeeper's client without an election library. Its times are the lower limit for every election
 * on ZooKeeper.
 */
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

  /** The minimum for a handover: one client writes, another one is notified and reads. */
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
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt(); // The server ends the sessions.
      }
    }
  }

  /** The minimum for acquiring elections: each record is created and written conditionally. */
  public static final class Acquisition {

    private final ZooKeeper client;
    private final CountDownLatch left;
    private final AtomicReference<Code> failed = new AtomicReference<>(Code.OK);

    private Acquisition(ZooKeeper client, int count) {
      this.client = client;
      this.left = new CountDownLatch(count);
    }

    /** The nanoseconds for all records; all requests are sent without waiting for answers. */
    public static long measure(int count, String connect) throws Exception {
      ZooKeeper client = open(connect, SESSION);
      try {
        return new Acquisition(client, count).write(count);
      } finally {
        client.close();
      }
    }

    private long write(int count) throws Exception {
      long begun = System.nanoTime();
      for (int i = 0; i < count; i++) {
        client.create(
            "/bare" + i,
            CONTENT,
            ZooDefs.Ids.OPEN_ACL_UNSAFE,
            CreateMode.PERSISTENT,
            (code, path, context, name) -> claim(code, path),
            null);
      }
      if (!left.await(LIMIT_SECONDS, TimeUnit.SECONDS) || failed.get() != Code.OK) {
        throw new IllegalStateException(
            left.getCount() + " bare writes have no answer, first failure: " + failed);
      }
      return System.nanoTime() - begun;
    }

    private void claim(int created, String path) {
      if (created == Code.OK.intValue()) {
        client.setData(path, CONTENT, 0, (code, at, context, stat) -> finish(code), null);
      } else {
        finish(created);
      }
    }

    private void finish(int code) {
      failed.compareAndSet(Code.OK, Code.get(code));
      left.countDown();
    }
  }

  /** Writes a record all the time, about a hundred times a second, also after an outage. */
  public static final class Traffic implements AutoCloseable {

    private static final String NODE = "/traffic";
    private static final Duration PAUSE = Duration.ofMillis(10);

    private final ZooKeeper client;
    private final Thread thread = new Thread(this::write, "writes-to-zookeeper");
    private volatile boolean closed;
    private final AtomicLong writes = new AtomicLong();

    public Traffic(String connect) throws Exception {
      client = open(connect, Duration.ofMinutes(1)); // The outages are shorter.
      client.create(NODE, CONTENT, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      thread.start();
    }

    private void write() {
      while (!closed) {
        try {
          client.setData(NODE, CONTENT, -1);
          writes.incrementAndGet();
        } catch (KeeperException e) {
          // The server restarts, and the client connects again.
        } catch (InterruptedException e) {
          return;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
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
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt(); // The server ends the session.
      }
    }
  }
}
