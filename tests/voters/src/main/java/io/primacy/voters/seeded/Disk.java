package io.primacy.voters.seeded;

import static io.primacy.testing.Await.await;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * An ext4 file system in an image file. The image holds only what the kernel has sent to the
 * device, so a copy of it is what a power cut would leave. Needs root on Linux.
 */
final class Disk {

  private static final int BYTES = 16 << 20;

  private final Path mountPoint;
  private final Path image;

  Disk(Path mountPoint) throws IOException {
    this.mountPoint = Files.createDirectories(mountPoint);
    this.image = Files.write(Path.of(mountPoint + ".image"), new byte[BYTES]);
    run("mkfs.ext4", "-q", "-b", "4096", image.toString());
    mount();
  }

  /** What is left if the power fails now: everything that was synced, and some other files. */
  byte[] afterPowerCut(long seed) throws IOException {
    writeBack(mountPoint.toFile(), seed);
    // A single copy could mix the states before and after a write.
    return await("a steady image")
        .until(
            () -> List.of(Files.readAllBytes(image), Files.readAllBytes(image)),
            both -> Arrays.equals(both.get(0), both.get(1)))
        .get(0);
  }

  private static void writeBack(File file, long seed) throws IOException {
    File[] children = file.listFiles();
    if (children != null) {
      for (File child : children) {
        writeBack(child, seed);
      }
    } else if (new SplittableRandom(seed + file.getName().hashCode()).nextInt(5) == 0) {
      try (FileChannel channel = FileChannel.open(file.toPath())) {
        channel.force(false);
      } catch (NoSuchFileException _) {
        // The voter has just deleted it.
      }
    }
  }

  void restore(byte[] content) throws IOException {
    unmount();
    Files.delete(image); // The old file system may still be writing to it.
    Files.write(image, content);
    mount();
  }

  /* Lazily, because the libraries leave files open. */
  void unmount() throws IOException {
    run("umount", "--lazy", mountPoint.toString());
  }

  private void mount() throws IOException {
    run("mount", "-o", "loop", image.toString(), mountPoint.toString());
  }

  private static void run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    await(command[0] + " ends").until(() -> !process.isAlive());
    if (process.exitValue() != 0) {
      throw new IOException(
          String.join(" ", command)
              + " failed: "
              + new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    }
  }
}
