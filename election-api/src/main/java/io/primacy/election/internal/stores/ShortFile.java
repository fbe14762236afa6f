package io.primacy.election.internal.stores;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads files that are expected to be small. A setting can name a disk image or a log by mistake,
 * which might not fit into memory.
 */
public final class ShortFile {

  private ShortFile() {}

  /**
   * Reads a file.
   *
   * @param most the maximum size in bytes
   * @throws IOException if the file cannot be read or is larger
   */
  public static byte[] read(Path file, int most) throws IOException {
    require(file, most);
    try (InputStream in = Files.newInputStream(file)) {
      byte[] content = in.readNBytes(most + 1);
      if (content.length > most) { // The file has grown, or is a device.
        throw tooLarge(file, "more than " + most, most);
      }
      return content;
    }
  }

  /**
   * Checks the size of a file that a library will read. A missing file is accepted, so that the
   * library reports it.
   *
   * @throws IOException if the file is larger than {@code most} bytes
   */
  public static void require(Path file, int most) throws IOException {
    long size = Files.isRegularFile(file) ? Files.size(file) : 0;
    if (size > most) {
      throw tooLarge(file, Long.toString(size), most);
    }
  }

  private static IOException tooLarge(Path file, String size, int maxBytes) {
    return new IOException(
        file
            + " has "
            + size
            + " bytes; at most "
            + maxBytes
            + " are read. Check that this is the right file");
  }
}
