package io.primacy.election.tck.internal.history;

import io.primacy.election.Leadership;
import io.primacy.election.spi.embedded.DataDirectory;
import io.primacy.election.tck.internal.history.Event.Kind;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A file of events, one JSON object per line. Several processes may append to one file.
 *
 * <p>Each event is passed to the operating system before the call returns. It therefore survives
 * the death of the process, but not a loss of power. All methods may be called from any thread;
 * they wait only for the file.
 */
public final class HistoryFile implements AutoCloseable {

  private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /* A stream is used because a FileChannel would be closed if an interrupted thread wrote to it. */
  private final FileOutputStream file; // Guarded by this.
  // Guarded by this.
  private final SampleFilter samples = new SampleFilter(SAMPLE_INTERVAL_NANOS, this::write);

  private HistoryFile(FileOutputStream file) {
    this.file = file;
  }

  /** Opens a file for appending and creates it if it does not exist. */
  public static HistoryFile open(Path path) throws IOException {
    return new HistoryFile(new FileOutputStream(path.toFile(), /* append= */ true));
  }

  /**
   * Reads and merges the events of several files, ordered by their beginning.
   *
   * <p>An incomplete last line is ignored: a killed process can leave one behind.
   *
   * @throws IOException if a file cannot be read or does not fit into the memory, or if another
   *     line is not an event
   */
  public static List<Event> read(List<Path> files) throws IOException {
    List<Event> events = new ArrayList<>();
    for (Path file : files) {
      ByteBuffer bytes = ByteBuffer.wrap(DataDirectory.read(file));
      String text = StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
      List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
      for (int i = 0; i < lines.size(); i++) {
        try {
          if (!lines.get(i).isBlank()) {
            events.add(Event.parse(lines.get(i)));
          }
        } catch (IllegalArgumentException e) {
          throw new IOException(file + ", line " + (i + 1) + ": " + e.getMessage(), e);
        }
      }
    }
    events.sort(Comparator.comparingLong(Event::begin));
    return events;
  }

  /** Returns the current time on the clock that all histories use. */
  public static long now() {
    return System.nanoTime();
  }

  /** Adds an event that happened just now. */
  public void add(String member, String election, Kind kind, long token, String detail) {
    add(Event.at(now(), member, election, kind, token, detail));
  }

  /** Adds an event. */
  public synchronized void add(Event event) {
    write(event);
  }

  /**
   * Records whether a leadership is held. Equal consecutive results are thinned out.
   *
   * @return whether it is held
   */
  public boolean sample(String member, Leadership leadership) {
    Event sample = takeSample(member, leadership);
    synchronized (this) {
      samples.add(sample);
    }
    return sample.kind() == Kind.HELD;
  }

  /**
   * Like {@link #sample}, but always records the result. Call it immediately before and after an
   * action that requires leadership.
   */
  public boolean sampleNow(String member, Leadership leadership) {
    Event sample = takeSample(member, leadership);
    add(sample);
    return sample.kind() == Kind.HELD;
  }

  /** Closes the file. Later additions fail. */
  @Override
  public synchronized void close() throws IOException {
    samples.flush();
    file.close();
  }

  /*
   * Samples isHeld(). The remaining time is read first: if the leadership is still held afterwards,
   * that time must be positive.
   */
  private static Event takeSample(String member, Leadership leadership) {
    long begin = now();
    long remaining = leadership.remaining().toNanos();
    boolean held = leadership.isHeld();
    return new Event(
        begin,
        now(),
        member,
        leadership.election(),
        held ? Kind.HELD : Kind.NOT_HELD,
        leadership.token().value(),
        held ? remaining : Event.NONE,
        "");
  }

  private void write(Event event) {
    try {
      file.write((event.toJson() + "\n").getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      throw new UncheckedIOException("The history cannot be written", e);
    }
  }
}
