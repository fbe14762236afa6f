package io.primacy.election.node.supervise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.testing.OwnThread;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The kernel's watchdog, on files that take its place. */
@Tag("service")
class KernelWatchdogTest {

  @TempDir Path directory;

  @Test
  void theWatchdogIsDisarmedByTheLetterV() throws IOException {
    Path device = Files.createFile(directory.resolve("watchdog"));
    KernelWatchdog watchdog = KernelWatchdog.arm(device);
    assertEquals("", Files.readString(device));

    assertEquals(Optional.empty(), watchdog.pet());
    assertEquals(Optional.empty(), watchdog.pet());
    assertEquals("..", Files.readString(device));
    assertEquals(Optional.empty(), watchdog.disarm());
    assertEquals("..V", Files.readString(device));
  }

  @Test
  void everyResetOfTheWatchdogIsWrittenAtOnce()
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    Path pipe = directory.resolve("pipe");
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    CompletableFuture<String> read =
        CompletableFuture.supplyAsync(
            () -> {
              try (InputStream in = Files.newInputStream(pipe)) {
                return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
              } catch (IOException e) {
                throw new IllegalStateException(e);
              }
            },
            OwnThread::start);
    KernelWatchdog watchdog = KernelWatchdog.arm(pipe);
    watchdog.pet();
    watchdog.disarm();
    assertEquals(".V", read.get(120, TimeUnit.SECONDS));
    assertThat(watchdog.pet().orElseThrow()).as("it says so").contains("cannot be written");
  }

  @Test
  void aMissingFolderIsRefusedWithTheRemedy() {
    Path missing = directory.resolve("watchdog7");
    CommandException refused =
        assertThrows(CommandException.class, () -> KernelWatchdog.arm(missing));
    assertEquals(ExitCode.CONFIGURATION, refused.exitCode());
    assertEquals(
        "The kernel's watchdog "
            + missing
            + " (primacy.watchdog.device) cannot be used: there is no such file. Load the driver of the machine,"
            + " or softdog. Under systemd, also set PrivateDevices=no and DeviceAllow. Nothing was started.",
        refused.getMessage());
  }

  @Test
  void aFolderThatCannotBeOpenedIsRefused() {
    CommandException refused =
        assertThrows(CommandException.class, () -> KernelWatchdog.arm(directory));
    assertThat(refused.getMessage()).contains("it cannot be opened");
  }
}
