package io.primacy.election.node.exec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot of a process from {@code /proc}, mainly to find out how it is connected to other
 * processes. A pipe or file is identified by the target of its descriptor's link, such as {@code
 * pipe:[1234]}. Whatever cannot be read is empty: the process may have ended or belong to another
 * user, or this may not be Linux.
 *
 * @param name the name of its command, without a directory
 * @param input the pipe or file that is its standard input; empty if that is open for writing too,
 *     and so never ends
 * @param outputs the pipes or files that are its standard output and standard error
 * @param read all pipes and files that it has open only for reading
 * @param written all pipes and files that it has open for writing
 */
record ProcessFacts(
    long pid,
    long parent,
    String name,
    Optional<String> input,
    Set<String> outputs,
    Set<String> read,
    Set<String> written,
    boolean handlesSigterm) {

  /*
   * Only this many descriptors are examined. A server can have far more, but a shell's pipes have
   * low numbers.
   */
  private static final int MAX_DESCRIPTORS = 256;

  private static final int SIGTERM = 15;

  static ProcessFacts of(ProcessHandle process) {
    long pid = process.pid();
    Map<Boolean, List<Path>> byWritable =
        descriptorsOf(pid).stream().collect(Collectors.partitioningBy(ProcessFacts::isWritable));
    Set<String> written =
        targets(
            byWritable.getOrDefault(true, List.of()).stream().filter(each -> !each.endsWith("0")));
    Set<String> read = new HashSet<>(targets(byWritable.getOrDefault(false, List.of()).stream()));
    read.removeAll(written);
    return new ProcessFacts(
        pid,
        process.parent().map(ProcessHandle::pid).orElse(0L),
        nameOf(pid),
        Optional.of(file(pid, "fd/0"))
            .filter(input -> !isWritable(input))
            .flatMap(ProcessFacts::target),
        outputsOf(pid),
        read,
        written,
        hasSigtermHandler(pid));
  }

  static Set<String> outputsOf(long pid) {
    return targets(Stream.of(file(pid, "fd/1"), file(pid, "fd/2")));
  }

  boolean readsAPipe() {
    return input.filter(ProcessFacts::isPipe).isPresent();
  }

  static boolean isPipe(String target) {
    return target.startsWith("pipe:");
  }

  /**
   * Returns whether this process reads what {@code writer} writes, on any descriptor, as in {@code
   * upload <(export)}.
   */
  boolean readsFrom(ProcessFacts writer) {
    return !Collections.disjoint(read, writer.written());
  }

  boolean hasInputIn(Set<String> names) {
    return input.filter(names::contains).isPresent();
  }

  private static List<Path> descriptorsOf(long pid) {
    try (Stream<Path> all = Files.list(file(pid, "fd"))) {
      return all.limit(MAX_DESCRIPTORS).toList();
    } catch (IOException | UncheckedIOException _) {
      return List.of();
    }
  }

  /* Reads comm, because the executable is the same for all applets of BusyBox. */
  private static String nameOf(long pid) {
    try {
      return Files.readString(file(pid, "comm"), StandardCharsets.ISO_8859_1).strip();
    } catch (IOException _) {
      return "";
    }
  }

  /* The permissions of the link itself show the mode in which the descriptor was opened. */
  private static boolean isWritable(Path descriptor) {
    try {
      return Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
          .contains(PosixFilePermission.OWNER_WRITE);
    } catch (IOException _) {
      return false;
    }
  }

  private static Set<String> targets(Stream<Path> descriptors) {
    return descriptors.flatMap(each -> target(each).stream()).collect(Collectors.toSet());
  }

  /*
   * Returns what a descriptor refers to, except for terminals and dummy devices. Never follows the
   * link, which could hang on an unreachable network disk.
   */
  private static Optional<String> target(Path descriptor) {
    try {
      return Optional.of(Files.readSymbolicLink(descriptor).toString())
          .filter(name -> !name.matches("/dev/(null|zero|tty.*|pts/.*)"));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static boolean hasSigtermHandler(long pid) {
    try {
      return Files.readAllLines(file(pid, "status"), StandardCharsets.ISO_8859_1).stream()
          // SigCgt is a hexadecimal mask of the caught signals, with signal 1 in bit 0.
          .filter(line -> line.startsWith("SigCgt:"))
          .map(line -> new BigInteger(line.substring("SigCgt:".length()).strip(), 16))
          .anyMatch(caught -> caught.testBit(SIGTERM - 1));
    } catch (IOException _) {
      return false;
    }
  }

  private static Path file(long pid, String name) {
    return Path.of("/proc", Long.toString(pid), name);
  }
}
