package io.primacy.election.node.supervise;

import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * The watchdog of the Linux kernel. While its device is armed, the kernel resets the machine unless
 * this process writes to the device regularly. If the driver supports "magic close", the device
 * stays armed when it is closed without writing the letter V, for example because this process was
 * killed. With {@code nowayout}, it always stays armed. Other drivers disarm it at each close.
 *
 * <p>Source: Documentation/watchdog/watchdog-api.rst of Linux. Used by the supervising thread only.
 */
final class KernelWatchdog {

  /** Any write resets the timer, which is known as petting the watchdog. */
  private static final byte[] PET = {'.'};

  private static final byte[] MAGIC_CLOSE = {'V'};

  private final Path device;
  private final FileChannel channel;

  private KernelWatchdog(Path device, FileChannel channel) {
    this.device = device;
    this.channel = channel;
  }

  /** Opens the device. This arms it. */
  static KernelWatchdog arm(Path device) {
    try {
      return new KernelWatchdog(device, FileChannel.open(device, StandardOpenOption.WRITE));
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.CONFIGURATION,
          "The kernel's watchdog "
              + device
              + " (primacy.watchdog.device) cannot be used: "
              + explainOpenFailure(device, e)
              + " Nothing was started.");
    }
  }

  /** Resets the timer. Returns the problem if that fails. */
  Optional<String> pet() {
    return write(PET);
  }

  /** Disarms the device, if the driver permits it. Returns the problem if that fails. */
  Optional<String> disarm() {
    Optional<String> problem = write(MAGIC_CLOSE);
    try {
      channel.close();
    } catch (IOException e) {
      return problem.or(() -> Optional.of(describe(e)));
    }
    return problem;
  }

  private Optional<String> write(byte[] bytes) {
    try {
      channel.write(ByteBuffer.wrap(bytes));
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(describe(e));
    }
  }

  private String describe(IOException e) {
    return "The kernel's watchdog " + device + " cannot be written: " + e.getMessage() + ".";
  }

  private static String explainOpenFailure(Path device, IOException e) {
    if (e instanceof NoSuchFileException) {
      return "there is no such file. Load the driver of the machine, or softdog."
          + " Under systemd, also set PrivateDevices=no and DeviceAllow.";
    }
    if (!Files.isWritable(device)) {
      return "this user cannot write to it. Grant the permission, for example by a udev rule.";
    }
    return "it cannot be opened: " + e.getMessage() + ". Only one process may have it open.";
  }
}
