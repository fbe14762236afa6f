package io.primacy.election.node.run;

import io.primacy.election.SessionView;
import io.primacy.election.internal.stores.ShortFile;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.service.NodeStatus;
import io.primacy.election.spi.Environment;
import io.primacy.election.spi.EventLoop;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Records how regularly this node renews its session and for how long its process pauses, so that
 * {@code doctor} can recommend the shortest stable lease. The file has a line for each hour, at
 * most {@value #MAX_HOURS}, and survives restarts. A restart loses at most the last minute.
 */
public final class LeaseStatistics implements NodeExtension {

  /** A recommendation needs this much observed time. */
  public static final Duration MIN_OBSERVATION = Duration.ofDays(7);

  static final int MAX_HOURS = 14 * 24;
  private static final int MAX_BYTES = MAX_HOURS * 128; // Five numbers for each hour.
  static final Duration SAMPLE_INTERVAL = Duration.ofMillis(100);
  private static final Duration WRITE_INTERVAL = Duration.ofMinutes(1);
  private static final Duration MIN_LEASE = Duration.ofMillis(500);
  private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
  private static final Logger LOG = System.getLogger(LeaseStatistics.class.getName());

  /**
   * What was observed in an hour.
   *
   * @param number the hour, counted from 1970
   * @param observed how much of the hour the node observed
   * @param renewal the slowest confirmed renewal
   * @param gap the longest time since the last confirmed renewal was sent. It includes every
   *     failover inside the store during which a renewal was due
   * @param pause the longest time in which the process did not run
   */
  record Hour(long number, Duration observed, Duration renewal, Duration gap, Duration pause) {

    Hour with(Duration moreObserved, Duration renewal, Duration gap, Duration pause) {
      return new Hour(
          number,
          observed.plus(moreObserved),
          longer(this.renewal, renewal),
          longer(this.gap, gap),
          longer(this.pause, pause));
    }

    private static Duration longer(Duration a, Duration b) {
      return a.compareTo(b) >= 0 ? a : b;
    }

    private String line() {
      return String.format(
          Locale.ROOT,
          "%d %d %d %d %d",
          number,
          observed.toMillis(),
          renewal.toMillis(),
          gap.toMillis(),
          pause.toMillis());
    }

    private static Hour parse(String line) {
      String[] fields = line.split(" ", -1);
      if (fields.length != 5) {
        throw new NumberFormatException("not five numbers: " + line);
      }
      return new Hour(
          Long.parseLong(fields[0]),
          millis(fields[1]),
          millis(fields[2]),
          millis(fields[3]),
          millis(fields[4]));
    }

    private static Duration millis(String field) {
      return Duration.ofMillis(Long.parseLong(field));
    }
  }

  /**
   * The statistics of all hours in a node's file.
   *
   * @param observed the observed time
   * @param renewal the slowest renewal
   * @param gap the longest time between two renewals
   * @param pause the longest pause of the process
   */
  public record Summary(Duration observed, Duration renewal, Duration gap, Duration pause) {

    /**
     * Returns the shortest stable lease, if there is enough data.
     *
     * <p>A node renews after each quarter of the lease, so it survives an interruption of three
     * quarters. The factor 1.5 adds a reserve. An interruption that falls between two renewals can
     * go unnoticed, but is never longer than {@code gap}, so the result is safe. The recommendation
     * decreases further after the node has run with a shorter lease.
     */
    public Optional<Duration> recommendedLease() {
      if (observed.compareTo(MIN_OBSERVATION) < 0) {
        return Optional.empty();
      }
      long longest = Math.max(gap.toMillis(), pause.toMillis());
      long lease = Math.max(MIN_LEASE.toMillis(), longest * 3 / 2);
      return Optional.of(Duration.ofMillis((lease + 99) / 100 * 100));
    }
  }

  private final Path file;
  private final Environment environment;
  private final EventLoop loop;

  // Only used on the loop.
  private final List<Hour> hours = new ArrayList<>();
  private long lastSample;
  private long lastWrite;
  private long lastRenewal;
  private boolean isLastRenewalKnown;

  /** Creates the extension without opening the file. */
  public LeaseStatistics(Path file) {
    this(file, Environment.system());
  }

  LeaseStatistics(Path file, Environment environment) {
    this.file = file;
    this.environment = environment;
    this.loop = environment.newLoop("lease-statistics");
  }

  @Override
  public void open(NodeStatus node) {
    loop.execute(() -> {
      try {
        hours.addAll(read(file));
      } catch (IOException | NumberFormatException e) {
        LOG.log(
            Level.WARNING,
            "Restarting the lease statistics, because " + file + " is unusable: " + e);
      }
      lastSample = environment.time().nanoTime();
      lastWrite = lastSample;
      loop.schedule(SAMPLE_INTERVAL, () -> sample(node));
    });
  }

  private void sample(NodeStatus node) {
    long now = environment.time().nanoTime();
    Duration elapsed = Duration.ofNanos(now - lastSample);
    SessionView session = node.session();
    switch (session.state()) {
      case OPEN -> {
        if (!session.remaining().isZero()) {
          lastRenewal = now - session.lease().minus(session.remaining()).toNanos();
          isLastRenewalKnown = true;
        }
      }
      case OPENING -> {} // After a session is lost, the gap continues until the next one opens.
      case NONE, REFUSED, CLOSED -> isLastRenewalKnown = false;
    }
    if (isLastRenewalKnown) {
      Duration gap = Duration.ofNanos(now - lastRenewal);
      Duration pause = elapsed.minus(SAMPLE_INTERVAL);
      add(elapsed, session.renewals().last(), gap, pause.isNegative() ? Duration.ZERO : pause);
    }
    if (now - lastWrite >= WRITE_INTERVAL.toNanos()) {
      write();
      lastWrite = now;
    }
    lastSample = environment.time().nanoTime(); // Do not count a slow disk as a process pause.
    loop.schedule(SAMPLE_INTERVAL, () -> sample(node));
  }

  private void add(Duration observed, Duration renewal, Duration gap, Duration pause) {
    long number = environment.time().wallMillis() / HOUR_MILLIS;
    int last = hours.size() - 1;
    if (last < 0 || hours.get(last).number() != number) {
      hours.add(new Hour(number, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO));
      last = hours.size() - 1;
    }
    hours.set(last, hours.get(last).with(observed, renewal, gap, pause));
    if (hours.size() > MAX_HOURS) {
      hours.remove(0);
    }
  }

  private void write() {
    Path temporaryFile = file.resolveSibling(file.getFileName() + ".new");
    try {
      Files.write(temporaryFile, hours.stream().map(Hour::line).toList());
      Files.move(
          temporaryFile, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Lease statistics cannot be written to " + file + ": " + e);
    }
  }

  @Override
  public void close() {
    loop.execute(loop::close);
  }

  private static List<Hour> read(Path file) throws IOException {
    try {
      String text = new String(ShortFile.read(file, MAX_BYTES), StandardCharsets.UTF_8);
      return text.lines().map(Hour::parse).toList();
    } catch (NoSuchFileException _) {
      return List.of(); // There is no file before the first start.
    }
  }

  /**
   * Reads the file of a node.
   *
   * @throws IOException if it cannot be read or is damaged
   */
  public static Summary summary(Path file) throws IOException {
    Hour all = new Hour(0, Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO);
    try {
      for (Hour hour : read(file)) {
        all = all.with(hour.observed(), hour.renewal(), hour.gap(), hour.pause());
      }
    } catch (NumberFormatException e) {
      throw new IOException("damaged: " + e.getMessage(), e);
    }
    return new Summary(all.observed(), all.renewal(), all.gap(), all.pause());
  }
}
