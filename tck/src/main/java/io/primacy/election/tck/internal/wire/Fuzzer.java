package io.primacy.election.tck.internal.wire;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs a test with valid inputs, and then with damaged copies of them for {@code -Dfuzz.seconds}.
 * Each damaged input depends on one seed. A failure message contains this seed, and {@code
 * -Dfuzz.seed=N} starts with the same input.
 */
public final class Fuzzer {

  private static final String DEFAULT_SECONDS = "0.2";

  /** The timeout for one input. It is generous, because the machine may be busy. */
  private static final Duration INPUT_TIMEOUT = Duration.ofSeconds(60);

  /** The memory that the test may allocate for one input, in bytes. */
  private static final long MAX_ALLOCATED_BYTES = 256L << 20;

  private static final int MAX_INPUT_BYTES = 200_000;
  private static final int MAX_MUTATIONS = 6;
  private static final int MAX_SHOWN_BYTES = 1_000;

  private static final List<String> BOUNDARY_NUMBERS =
      List.of(
          "0",
          "-1",
          "65536",
          "2147483647",
          "2147483648",
          "4611686018427387903",
          "4611686018427387904",
          "9223372036854775807",
          "-9223372036854775808",
          "99999999999999999999999",
          "1e400");

  /* Control characters, invalid UTF-8, and characters that are not letters. */
  private static final List<byte[]> UNUSUAL_BYTES =
      List.of(
          new byte[] {0},
          new byte[] {0x1b, '[', '2', 'J'},
          new byte[] {'\r'},
          new byte[] {'\n'},
          new byte[] {'\t'},
          new byte[] {0x7f},
          new byte[] {(byte) 0xff},
          new byte[] {(byte) 0xc0, (byte) 0x80},
          new byte[] {(byte) 0xed, (byte) 0xa0, (byte) 0x80},
          new byte[] {(byte) 0xe2, (byte) 0x80, (byte) 0xa8},
          new byte[] {(byte) 0xf0, (byte) 0x9f, (byte) 0x98, (byte) 0x80});

  /** Uses an input and throws an exception if the result is wrong. */
  @FunctionalInterface
  public interface Trial {
    void run(byte[] input) throws Exception;
  }

  /** The input under test, and its position in the run, counted from 1. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Current(String name, byte[] input, int number) {}

  private final List<byte[]> samples;
  private volatile @Nullable Current current;
  private volatile @Nullable Throwable failure;

  /**
   * Creates a fuzzer.
   *
   * @param samples valid inputs, as different as possible
   */
  public Fuzzer(List<byte[]> samples) {
    this.samples = List.copyOf(samples);
  }

  /** Creates a fuzzer for text inputs. */
  public static Fuzzer ofTexts(String... samples) {
    return new Fuzzer(
        Arrays.stream(samples).map(text -> text.getBytes(StandardCharsets.UTF_8)).toList());
  }

  /**
   * Runs a trial with all inputs on one thread.
   *
   * @throws AssertionError with the input and its seed if the trial throws an exception, takes
   *     longer than a minute, or allocates more than 256 MB
   */
  public void run(Trial trial) throws InterruptedException {
    Thread thread = WireThreads.start("fuzz", () -> runAll(trial));
    int before = 0;
    while (thread.isAlive()) {
      thread.join(INPUT_TIMEOUT.toMillis());
      Current inProgress = current;
      // The trial hangs if it is still on the same input as one timeout ago.
      if (thread.isAlive() && inProgress != null && inProgress.number == before) {
        AssertionError timeoutError =
            new AssertionError("does not end within " + INPUT_TIMEOUT.toSeconds() + " s");
        timeoutError.setStackTrace(thread.getStackTrace());
        throw failureFor(inProgress, timeoutError);
      }
      before = inProgress == null ? 0 : inProgress.number;
    }
    Current last = current;
    Throwable thrown = failure;
    if (thrown != null && last != null) {
      throw failureFor(last, thrown);
    }
  }

  private void runAll(Trial trial) {
    double seconds = Double.parseDouble(System.getProperty("fuzz.seconds", DEFAULT_SECONDS));
    long firstSeed = Long.getLong("fuzz.seed", 1);
    long startNanos = System.nanoTime();
    int number = 0;
    try {
      for (byte[] sample : samples) {
        run(trial, new Current("a valid input", sample, ++number));
      }
      long seed = firstSeed;
      do {
        run(trial, new Current("-Dfuzz.seed=" + seed, damagedInput(seed), ++number));
        seed++;
      } while (System.nanoTime() - startNanos < seconds * 1e9);
      System.out.printf("fuzz: %d inputs, seeds from %d%n", number, firstSeed);
    } catch (Throwable e) { // Rethrown by the waiting thread.
      failure = e;
    }
  }

  private void run(Trial trial, Current next) throws Exception {
    current = next;
    long before = allocated();
    trial.run(next.input.clone());
    long used = allocated() - before;
    if (used > MAX_ALLOCATED_BYTES) {
      throw new AssertionError("allocated " + used + " bytes");
    }
  }

  private static long allocated() {
    return ((ThreadMXBean) ManagementFactory.getThreadMXBean())
        .getThreadAllocatedBytes(Thread.currentThread().threadId());
  }

  private static AssertionError failureFor(Current failedInput, Throwable cause) {
    String input = new String(failedInput.input, StandardCharsets.ISO_8859_1);
    StringBuilder shown = new StringBuilder();
    for (char c : input.substring(0, Math.min(MAX_SHOWN_BYTES, input.length())).toCharArray()) {
      boolean plain = c == '\n' || (c >= ' ' && c < 0x7f && c != '\\');
      shown.append(plain ? Character.toString(c) : String.format("\\x%02x", (int) c));
    }
    return new AssertionError(
        "Failed with "
            + failedInput.name
            + ", input "
            + failedInput.number
            + " of this run: "
            + cause
            + "\nThe input, "
            + failedInput.input.length
            + " bytes:\n"
            + shown,
        cause);
  }

  private byte[] damagedInput(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    byte[] input = pickRandom(samples, random);
    for (int left = 1 + random.nextInt(MAX_MUTATIONS); left > 0; left--) {
      input = mutate(input, random);
    }
    return input.length > MAX_INPUT_BYTES ? Arrays.copyOf(input, MAX_INPUT_BYTES) : input;
  }

  /** Applies one random mutation, such as deleting, repeating or replacing a range of bytes. */
  private byte[] mutate(byte[] input, SplittableRandom random) {
    int from = random.nextInt(input.length + 1);
    int to = Math.min(input.length, from + 1 + random.nextInt(1 << random.nextInt(1, 9)));
    byte[] part = Arrays.copyOfRange(input, from, to);
    return switch (random.nextInt(9)) {
      case 0 -> replaced(input, from, to, new byte[0]);
      case 1 -> replaced(input, from, to, repeated(part, 1 << random.nextInt(1, 16)));
      case 2 -> replaced(input, from, from, pickRandom(UNUSUAL_BYTES, random));
      case 3 ->
          withNumber(
              input,
              from,
              pickRandom(BOUNDARY_NUMBERS, random).getBytes(StandardCharsets.US_ASCII));
      case 4 -> {
        byte[] other = pickRandom(samples, random);
        int start = random.nextInt(other.length + 1);
        int end = random.nextInt(start, other.length + 1);
        yield replaced(input, from, to, Arrays.copyOfRange(other, start, end));
      }
      case 5 -> {
        // These bytes form an extreme binary integer of one to eight bytes.
        byte[] bytes = new byte[1 << random.nextInt(4)];
        Arrays.fill(bytes, (byte) (random.nextBoolean() ? 0xff : 0));
        bytes[0] = (byte) random.nextInt(256);
        yield replaced(input, from, Math.min(input.length, from + bytes.length), bytes);
      }
      case 6 -> replaced(input, from, to, pickRandom(UNUSUAL_BYTES, random));
      case 7 -> replaced(input, random.nextInt(input.length + 1), part);
      default -> {
        byte[] flipped = input.clone();
        if (from < flipped.length) {
          flipped[from] ^= (byte) (1 << random.nextInt(8));
        }
        yield flipped;
      }
    };
  }

  /* Replaces the next decimal number in the input. */
  private static byte[] withNumber(byte[] input, int from, byte[] number) {
    int start = from;
    while (start < input.length && !isDigit(input[start])) {
      start++;
    }
    int end = start;
    while (end < input.length && isDigit(input[end])) {
      end++;
    }
    return replaced(input, start, end, number);
  }

  private static boolean isDigit(byte b) {
    return b >= '0' && b <= '9';
  }

  private static <T> T pickRandom(List<T> choices, SplittableRandom random) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static byte[] repeated(byte[] part, int times) {
    int length = Math.min(MAX_INPUT_BYTES, part.length * times);
    byte[] result = new byte[length];
    for (int i = 0; i < length; i++) {
      result[i] = part[i % part.length];
    }
    return result;
  }

  private static byte[] replaced(byte[] input, int at, byte[] replacement) {
    return replaced(input, at, at, replacement);
  }

  private static byte[] replaced(byte[] input, int from, int to, byte[] replacement) {
    byte[] result = Arrays.copyOf(input, input.length - (to - from) + replacement.length);
    System.arraycopy(replacement, 0, result, from, replacement.length);
    System.arraycopy(input, to, result, from + replacement.length, input.length - to);
    return result;
  }
}
