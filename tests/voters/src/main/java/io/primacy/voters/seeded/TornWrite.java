package io.primacy.voters.seeded;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.SplittableRandom;

/**
 * A write of which only some sectors reach the disk. A real one is synced too quickly for a crash
 * to hit it.
 */
public final class TornWrite {

  private static final int SECTOR = 512;

  private final SplittableRandom random;

  TornWrite(SplittableRandom random) {
    this.random = random;
  }

  /** The content for an entry that spans several sectors. */
  public byte[] content() {
    byte[] content = new byte[random.nextInt(2 * SECTOR, 12 * SECTOR)];
    random.nextBytes(content);
    return content;
  }

  /** Loses one whole sector, and either all that follow or some of the others. */
  public void write(Path file, int position, byte[] entry) throws IOException {
    int end = position + entry.length;
    int lost = random.nextInt(position / SECTOR + 1, end / SECTOR);
    boolean inOrder = random.nextBoolean();
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      for (int sector = position / SECTOR; sector * SECTOR < end; sector++) {
        if (inOrder ? sector < lost : sector != lost && random.nextBoolean()) {
          int from = Math.max(position, sector * SECTOR);
          out.seek(from);
          out.write(entry, from - position, Math.min(end, (sector + 1) * SECTOR) - from);
        }
      }
    }
  }
}
