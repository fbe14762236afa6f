package io.primacy.election.spi;

import io.primacy.election.threads.Threads;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.OptionalLong;
import java.util.concurrent.Executor;

/** The real clocks and threads of this machine. */
enum SystemEnvironment implements Environment {
  INSTANCE;

  private static final SecureRandom RANDOM = new SecureRandom();

  private static final Path UPTIME = Path.of("/proc/uptime");

  private static final TimeSource TIME =
      new TimeSource() {
        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public long wallMillis() {
          return System.currentTimeMillis();
        }

        /* Java cannot read CLOCK_BOOTTIME directly, but Linux exposes it in this file. */
        @Override
        public OptionalLong uptimeNanos() {
          try {
            String seconds = Files.readString(UPTIME).split(" ", 2)[0];
            return OptionalLong.of(new BigDecimal(seconds).movePointRight(9).longValueExact());
          } catch (IOException | ArithmeticException | NumberFormatException _) {
            return OptionalLong.empty(); // Not Linux.
          }
        }
      };

  @Override
  public TimeSource time() {
    return TIME;
  }

  @Override
  public EventLoop newLoop(String name) {
    return new ThreadLoop(name);
  }

  @Override
  public Executor newCallbacks(String name) {
    return new CallbackThreads(name, TIME);
  }

  @Override
  public long nonce() {
    return RANDOM.nextLong();
  }

  @Override
  public Registration atShutdown(Runnable task) {
    Thread hook = Threads.newShutdownHook(task);
    try {
      Runtime.getRuntime().addShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      return () -> {}; // The JVM is already shutting down, so whatever is opened now ends with it.
    }
    return () -> {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException shuttingDown) {
        // The JVM is shutting down, so the hook is already running.
      }
    };
  }

  @Override
  public String process() {
    String machine = PodToken.machine(PodToken.FILE).map(name -> "/" + name).orElse("");
    return ProcessHandle.current().pid() + "@" + host() + machine;
  }

  /** Returns the host name without a DNS lookup, which could be slow. */
  private static String host() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException | SecurityException notLinux) {
      String windows = System.getenv().getOrDefault("COMPUTERNAME", "unknown-host");
      return System.getenv().getOrDefault("HOSTNAME", windows);
    }
  }
}
