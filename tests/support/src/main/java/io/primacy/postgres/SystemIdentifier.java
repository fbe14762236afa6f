package io.primacy.postgres;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ThreadLocalRandom;
import java.util.zip.CRC32C;

/**
 * Gives a copy of an unused database its own system identifier. Otherwise the store would take
 * unrelated test servers for replicas of each other. PostgreSQL has no program for this, but it
 * refuses to start if the result is inconsistent.
 */
final class SystemIdentifier {

  private static final String FIRST_SEGMENT = "pg_wal/000000010000000000000001";
  private static final int OFFSET_IN_SEGMENT = 24;

  private SystemIdentifier() {}

  static void renew(Path data) throws IOException {
    Path file = data.resolve("global/pg_control");
    ByteBuffer control = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
    int length = checksummedLength(control);
    control.putLong(0, ThreadLocalRandom.current().nextLong(1L << 62, Long.MAX_VALUE));
    control.putInt(length, checksum(control, length));
    Files.write(file, control.array());
    try (FileChannel log =
        FileChannel.open(data.resolve(FIRST_SEGMENT), StandardOpenOption.WRITE)) {
      log.write(control.slice(0, Long.BYTES), OFFSET_IN_SEGMENT);
    }
  }

  /* The checksum follows the last field, and each version of PostgreSQL has other fields. */
  private static int checksummedLength(ByteBuffer control) throws IOException {
    for (int length = Long.BYTES; length < control.limit(); length += Integer.BYTES) {
      if (control.getInt(length) == checksum(control, length)) {
        return length;
      }
    }
    throw new IOException("pg_control has an unknown format");
  }

  private static int checksum(ByteBuffer control, int length) {
    CRC32C sum = new CRC32C();
    sum.update(control.slice(0, length));
    return (int) sum.getValue();
  }
}
