package io.primacy.election.tck.internal.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reserves free loopback ports for test servers, which can be restarted on the same port.
 *
 * <p>On Linux the ports are outside the ephemeral range, which the kernel uses for outgoing
 * connections. Other processes of the same user that use this class do not get the same port while
 * this process runs: each port corresponds to one byte of a shared file, and this process locks
 * that byte.
 */
public final class FreePorts {

  private static final Path EPHEMERAL_RANGE_FILE =
      Path.of("/proc/sys/net/ipv4/ip_local_port_range");
  private static final int MAX_ATTEMPTS = 1000;
  private static final FileChannel LOCK_FILE = openLockFile();

  private FreePorts() {}

  /** Reserves one port. */
  public static int one() {
    return inRows(1, 1).get(0);
  }

  /**
   * Reserves several rows, each of which is a block of {@code length} consecutive ports.
   *
   * @return the first port of each row
   */
  public static synchronized List<Integer> inRows(int rows, int length) {
    Range range = range();
    List<Integer> found = new ArrayList<>();
    for (int attempt = 0; attempt < MAX_ATTEMPTS && found.size() < rows; attempt++) {
      int first = ThreadLocalRandom.current().nextInt(range.first(), range.last() + 2 - length);
      if (tryReserve(first, length)) {
        found.add(first);
      }
    }
    if (found.size() < rows) {
      throw new IllegalStateException(
          "Found only %d of %d rows of %d free ports from %d to %d. Stop the processes that use them."
              .formatted(found.size(), rows, length, range.first(), range.last()));
    }
    return found;
  }

  /** Returns whether no process listens on a port. */
  public static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException _) {
      return false;
    }
  }

  /*
   * Tries to reserve consecutive ports. Locks each port before probing it, because the probe
   * listens on the port for a moment, which would disturb the server of a process that has reserved
   * it. Locks on unused ports are never released; there are enough ports.
   */
  static boolean tryReserve(int first, int length) {
    for (int port = first; port < first + length; port++) {
      if (!lock(port) || !isFree(port)) {
        return false;
      }
    }
    return true;
  }

  private static boolean lock(int port) {
    try {
      return LOCK_FILE.tryLock(port, 1, /* shared= */ false) != null;
    } catch (OverlappingFileLockException lockedByThisProcess) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Range range() {
    // Files.lines is buffered, which matters because this /proc file must be read in one call.
    try (Stream<String> lines = Files.lines(EPHEMERAL_RANGE_FILE)) {
      return Range.outside(lines.findFirst().orElse(""));
    } catch (IOException _) {
      return Range.DEFAULT;
    }
  }

  private static FileChannel openLockFile() {
    // Each user has a separate file, because other users' files are not writable.
    String user = System.getProperty("user.name");

    // Prefers /tmp, so that processes share the file even if their java.io.tmpdir differs.
    Path shared = Path.of("/tmp");
    Path directory =
        Files.isWritable(shared) ? shared : Path.of(System.getProperty("java.io.tmpdir"));
    Path file = directory.resolve("primacy-ports-of-" + user);
    try {
      return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The ports from {@code first} to {@code last}. */
  record Range(int first, int last) {

    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,5})\\s+(\\d{1,5})");
    private static final int MIN_PORT = 10_000; // Many services have their default port below this.
    private static final int MAX_PORT = 65_535;
    private static final int MIN_SIZE = 2_000;

    /** A range below the default range for outgoing connections on all common systems. */
    static final Range DEFAULT = new Range(20_000, 32_000);

    /**
     * Returns the larger range outside the ports for outgoing connections. If that range is unknown
     * or too small, returns the default range.
     *
     * @param outgoing the first and the last port for outgoing connections, as Linux writes them
     */
    static Range outside(String outgoing) {
      Matcher numbers = NUMBERS.matcher(outgoing);
      if (!numbers.find()) {
        return DEFAULT;
      }
      Range below = new Range(MIN_PORT, Integer.parseInt(numbers.group(1)) - 1);
      Range above = new Range(Integer.parseInt(numbers.group(2)) + 1, MAX_PORT);
      Range larger = below.size() > above.size() ? below : above;
      return larger.size() < MIN_SIZE ? DEFAULT : larger;
    }

    private int size() {
      return last - first + 1;
    }
  }
}
