package io.primacy.election.service.health.internal;

import io.primacy.election.service.health.HealthCheck;
import io.primacy.election.service.health.Schedule;
import io.primacy.election.spi.Setting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that a directory has enough free space, and that a file can be written and synced there.
 */
final class DiskCheck implements DescribedCheck {

  private static final Setting<Path> DIRECTORY =
      Setting.of("directory", "where to write", "write a path", Path::of);
  private static final Setting<Long> FREE =
      Setting.of("free", "the required free space", Bytes.FORM, Bytes::parse)
          .withDefault(Bytes.parse("1GiB"));

  static final CheckConfig.Type TYPE =
      new CheckConfig.Type(
          "disk",
          List.of(DIRECTORY, FREE),
          Schedule.DEFAULT,
          settings -> new DiskCheck(settings.get(DIRECTORY), settings.get(FREE)));

  private static final int PROBE_BYTES = 4096;

  private final Path directory;
  private final long requiredBytes;

  DiskCheck(Path directory, long requiredBytes) {
    this.directory = directory;
    this.requiredBytes = requiredBytes;
  }

  @Override
  public HealthCheck.Result check(Duration timeout) throws IOException {
    if (!Files.isDirectory(directory)) {
      return HealthCheck.Result.unhealthy(
          directory + (Files.exists(directory) ? " is not a directory" : " does not exist"));
    }
    long free = Files.getFileStore(directory).getUsableSpace();
    if (free < requiredBytes) {
      return HealthCheck.Result.unhealthy(
          directory + " has " + Bytes.format(free) + " free, needs " + Bytes.format(requiredBytes));
    }
    try {
      writeProbeFile();
    } catch (IOException e) {
      return HealthCheck.Result.unhealthy(
          "cannot " + describeAttempt() + ": " + FailureReason.of(e));
    }
    return HealthCheck.Result.healthy(Bytes.format(free) + " free");
  }

  @Override
  public String describeAttempt() {
    return "write to " + directory;
  }

  /* A process always uses the same file name, so that a crash leaves at most one file behind. */
  private void writeProbeFile() throws IOException {
    Path file = directory.resolve(".primacy-disk-check-" + ProcessHandle.current().pid());
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      channel.write(ByteBuffer.allocate(PROBE_BYTES));
      channel.force(/* metaData= */ true);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /** Parses and formats amounts of storage, in powers of 1024. */
  static final class Bytes {

    static final String FORM = "write a number followed by KiB, MiB, GiB or TiB, for example 5GiB";

    private static final Pattern NUMBER_AND_UNIT =
        Pattern.compile("(\\d{1,9})\\s*(?:(K|M|G|T)i?B?|B)", Pattern.CASE_INSENSITIVE);
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

    private Bytes() {}

    static long parse(String text) {
      Matcher matcher = NUMBER_AND_UNIT.matcher(text);
      if (!matcher.matches()) {
        throw new IllegalArgumentException(FORM);
      }
      String unit = matcher.group(2) == null ? "" : matcher.group(2).toUpperCase(Locale.ROOT);
      int power = unit.isEmpty() ? 0 : "KMGT".indexOf(unit) + 1;
      return Long.parseLong(matcher.group(1)) << (10 * power);
    }

    static String format(long bytes) {
      int power = 0;
      double value = bytes;
      while (value >= 1024 && power < UNITS.size() - 1) {
        value /= 1024;
        power++;
      }
      String number = power == 0 ? Long.toString(bytes) : String.format(Locale.ROOT, "%.1f", value);
      return number + " " + UNITS.get(power);
    }
  }
}
