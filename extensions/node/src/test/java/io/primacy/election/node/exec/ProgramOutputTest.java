package io.primacy.election.node.exec;

import static io.primacy.testing.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class ProgramOutputTest {

  private final List<String> losses = new CopyOnWriteArrayList<>();
  private final ProgramOutput output =
      new ProgramOutput("ready", cause -> losses.add(cause.getMessage()));

  @Test
  void aFullDiskDelaysOutputButDoesNotStopTheProgram() throws Exception {
    Disk disk = new Disk();
    try (PipedOutputStream program = new PipedOutputStream()) {
      output.startForwarding(new PipedInputStream(program), disk);
      print(program, "one\n");
      disk.awaitWrites(1);
      disk.full = true;
      print(program, "two, ready\n");
      disk.awaitWrites(2);
      print(program, "three\n");
      disk.awaitWrites(3);
      disk.full = false;
      print(program, "four\n");
      disk.awaitWrites(4);
    }
    output.close();

    assertEquals("one\n\ntwo, ready\nthree\nfour\n", disk.contents.toString(UTF_8));
    assertEquals(List.of("No space left on device"), losses);
    assertTrue(output.hasText());
  }

  @Test
  void aLongLineIsSearchedAsFastAsItComes() throws Exception {
    byte[] line = "y".repeat(16_000_000).getBytes(UTF_8);
    AtomicLong readerNanos = new AtomicLong();
    InputStream measured =
        new ByteArrayInputStream(line) {
          @Override
          public synchronized int read(byte[] into, int from, int length) {
            readerNanos.set(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
            return super.read(into, from, length);
          }
        };

    output.startForwarding(measured, OutputStream.nullOutputStream());
    output.startForwarding(new ByteArrayInputStream("y, rea\ndy\n".getBytes(UTF_8)), new Disk());
    awaitReaders();
    assertFalse(output.hasText());
    output.startForwarding(new ByteArrayInputStream("rereadyy".getBytes(UTF_8)), new Disk());
    awaitReaders();
    assertTrue(output.hasText());
    // A copy of the line for each letter would take minutes of processor time.
    assertThat(Duration.ofNanos(readerNanos.get())).isPositive().isLessThan(Duration.ofSeconds(15));
  }

  @Test
  @Tag("slow")
  void outputOnTheOtherStreamDoesNotHideTheText() throws Exception {
    byte[] noise = "y".repeat(100_000).getBytes(UTF_8);
    byte[] late = ("y".repeat(10_000) + "ready").getBytes(UTF_8);
    for (int start = 0; start < 300; start++) {
      ProgramOutput both = new ProgramOutput("ready", cause -> losses.add(cause.getMessage()));
      both.startForwarding(new ByteArrayInputStream(noise), OutputStream.nullOutputStream());
      both.startForwarding(new ByteArrayInputStream(late), OutputStream.nullOutputStream());
      both.close();
      await("the text in start " + start).until(both::hasText);
    }
  }

  private static void awaitReaders() throws InterruptedException {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().equals("primacy-program-output")) {
        thread.join();
      }
    }
  }

  private static void print(OutputStream program, String text) throws IOException {
    program.write(text.getBytes(UTF_8));
    program.flush();
  }

  private static final class Disk extends OutputStream {

    private final ByteArrayOutputStream contents = new ByteArrayOutputStream();
    private volatile boolean full;
    private int writes; // Guarded by this.

    @Override
    public void write(int letter) {
      throw new AssertionError("Expected whole buffers");
    }

    @Override
    public synchronized void write(byte[] text, int from, int length) throws IOException {
      writes++;
      notifyAll();
      if (full) {
        throw new IOException("No space left on device");
      }
      contents.write(text, from, length);
    }

    synchronized void awaitWrites(int count) throws InterruptedException {
      while (writes < count) {
        wait();
      }
    }
  }
}
