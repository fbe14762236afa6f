package io.primacy.election.zookeeper;

import io.primacy.election.Candidacy;
import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.ElectionsConfig;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The main class of a node whose threads and memory can be exhausted. It prints its events, reads
 * commands from its input, and exits with the process that started it.
 */
final class NodeProcess {

  /** The prefix of lines for the test. */
  static final String PREFIX = "@ ";

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static volatile Object[] memory;

  private NodeProcess() {}

  public static void main(String[] args) throws IOException {
    // Loads what a log message needs. Java never retries a class that it could not initialize for
    // lack of memory, so the next elections of this process would fail with their first message.
    System.getLogger("test").log(System.Logger.Level.INFO, "starts");
    open(args[0]);
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      if (line.equals("thread")) {
        startThread();
      } else {
        exhaustMemory(Long.parseLong(line));
      }
    }
    Runtime.getRuntime().halt(0);
  }

  private static void open(String connect) {
    Elections elections =
        Elections.open(
            ElectionsConfig.builder()
                .node("n1")
                .lease(Duration.ofSeconds(2))
                .provider(new ZookeeperProvider())
                .set("election.zookeeper.connect", connect)
                .build());
    elections
        .failed()
        .thenAccept(why -> {
          say("failed");
          while (memory != null) {
            LockSupport.parkNanos(PAUSE_NANOS);
          }
          elections.close();
          open(connect);
        })
        .exceptionally(thrown -> {
          say("not opened again: " + thrown);
          thrown.printStackTrace();
          return null;
        });
    elections.election("ledger").campaign(Candidacy.plain(), new Printing());
  }

  private static void startThread() {
    try {
      new Thread(() -> {}).start();
      say("thread started");
    } catch (OutOfMemoryError e) {
      say("no thread");
    }
  }

  /*
   * Fills memory with a chain of arrays, which become smaller when larger ones no longer fit. The
   * time starts when memory is full, because filling it takes long on a busy machine.
   */
  private static void exhaustMemory(long millis) {
    boolean full = false;
    long end = 0;
    int size = 1 << 15;
    while (!full || System.nanoTime() - end < 0) {
      try {
        Object[] more = new Object[size];
        more[0] = memory;
        memory = more;
      } catch (OutOfMemoryError e) {
        if (size == 1 && !full) {
          full = true;
          end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        }
        size = Math.max(1, size / 32);
      }
    }
    memory = null;
    say("out of memory");
  }

  /* Retries without memory, because the test waits for each line. */
  private static void say(String what) {
    while (true) {
      try {
        System.out.println(PREFIX + what);
        return;
      } catch (OutOfMemoryError e) {
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  private static final class Printing implements Contender {

    /* Built in advance, because the callback can run while there is no memory. */
    private final Map<EndReason, String> revoked = new EnumMap<>(EndReason.class);

    Printing() {
      for (EndReason reason : EndReason.values()) {
        revoked.put(reason, "revoked " + reason);
      }
    }

    @Override
    public void granted(Leadership leadership) {
      say("granted");
    }

    @Override
    public void revoked(Leadership leadership, EndReason reason) {
      say(revoked.get(reason));
    }
  }
}
