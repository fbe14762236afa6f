package io.primacy.election.node.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Output to a disk that becomes full. */
class RetryingOutputTest {

  private final Disk disk = new Disk();
  private final List<String> failures = new ArrayList<>();
  private final RetryingOutput output =
      new RetryingOutput(disk, cause -> failures.add(cause.getMessage()));

  @Test
  void eventsArePrintedWhenTheDiskHasSpaceAgain() {
    Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
    EventPrinter events =
        new EventPrinter("n1", false, new PrintWriter(output, false, UTF_8), clock);
    disk.space.set(0);
    for (int i = 0; i < 500; i++) {
      events.accept(NodeEvents.checkPassed("check " + i));
    }
    events.flush();
    assertEquals(List.of("No space left on device"), failures);

    disk.space.set(Integer.MAX_VALUE);
    events.accept(NodeEvents.checkPassed("last"));
    events.flush();

    List<String> lines = disk.contents.toString(UTF_8).strip().lines().toList();
    assertEquals(501, lines.size());
    assertTrue(IntStream.range(0, 500).allMatch(i -> lines.get(i).contains("check " + i + "'")));
  }

  @Test
  void aLineThatWasCutOffIsPrintedAgain() {
    disk.space.set(7);
    print("first\n");
    print("second\n");
    disk.space.set(Integer.MAX_VALUE);
    print("third\n");

    assertEquals("first\ns\nsecond\nthird\n", disk.contents.toString(UTF_8));
  }

  @Test
  void onlyTheLastPartIsKept() {
    disk.space.set(0);
    String line = "x".repeat(999) + "\n";
    for (int i = 0; i < 2 * RetryingOutput.MAX_BYTES / line.length(); i++) {
      print(line);
    }
    disk.space.set(Integer.MAX_VALUE);
    print("last\n");

    String printed = disk.contents.toString(UTF_8);
    assertThat(printed).endsWith("\nlast\n");
    assertThat(printed.length()).isGreaterThan(RetryingOutput.MAX_BYTES - 2 * line.length());
    assertThat(printed.length()).isLessThanOrEqualTo(RetryingOutput.MAX_BYTES + 1);
    assertEquals(1, failures.size());
  }

  private void print(String text) {
    output.write(text.getBytes(UTF_8), 0, text.length());
  }

  /** Writes as much as it has space for, then fails. */
  private static final class Disk extends OutputStream {

    private final ByteArrayOutputStream contents = new ByteArrayOutputStream();
    private final AtomicInteger space = new AtomicInteger(Integer.MAX_VALUE);

    @Override
    public void write(int letter) {
      throw new AssertionError("Expected whole parts");
    }

    @Override
    public void write(byte[] text, int from, int length) throws IOException {
      int fits = Math.min(space.get(), length);
      contents.write(text, from, fits);
      space.addAndGet(-fits);
      if (fits < length) {
        throw new IOException("No space left on device");
      }
    }
  }
}
