package io.primacy.election.node.exec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What {@code /proc} says about a process. Whatever cannot be read is empty: the process may have
 * ended or belong to another user, or this may not be Linux.
 *
 * @param input the pipe or file that is its standard input; empty if that is open for writing too,
 *     and so never ends
 * @param outputs the same for its standard output and standard error
 * @param written all pipes and files that it has open for writing
 */
record ProcessFacts(
    long pid,
    long parent,
    Optional<String> input,
    Set<String> outputs,
    Set<String> written,
    boolean handlesSigterm) {

  /* A server can have very many, but a shell opens its pipes among the first. */
  private static final int MOST_DESCRIPTORS = 256;

  private static final int SIGTERM = 15;

  static ProcessFacts of(ProcessHandle process) {
    long pid = process.pid();
    return new ProcessFacts(
        pid,
        process.parent().map(ProcessHandle::pid).orElse(0L),
        Optional.of(file(pid, "fd/0"))
            .filter(input -> !isWritable(input))
            .flatMap(ProcessFacts::target),
        outputsOf(pid),
        writtenBy(pid),
        hasHandler(pid));
  }

  static Set<String> outputsOf(long pid) {
    return targets(Stream.of(file(pid, "fd/1"), file(pid, "fd/2")));
  }

  boolean readsAPipe() {
    return input.filter(name -> name.startsWith("pipe:")).isPresent();
  }

  boolean readsOneOf(Set<String> names) {
    return input.filter(names::contains).isPresent();
  }

  private static Set<String> writtenBy(long pid) {
    try (Stream<Path> all = Files.list(file(pid, "fd"))) {
      return targets(
          all.limit(MOST_DESCRIPTORS).filter(each -> !each.endsWith("0") && isWritable(each)));
    } catch (IOException | UncheckedIOException e) {
      return Set.of();
    }
  }

  private static boolean isWritable(Path descriptor) {
    try {
      return Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
          .contains(PosixFilePermission.OWNER_WRITE);
    } catch (IOException e) {
      return false;
    }
  }

  private static Set<String> targets(Stream<Path> descriptors) {
    return descriptors.flatMap(each -> target(each).stream()).collect(Collectors.toSet());
  }

  /* Never follows the link, which could hang on a lost network disk. */
  private static Optional<String> target(Path descriptor) {
    try {
      return Optional.of(Files.readSymbolicLink(descriptor).toString())
          .filter(name -> !name.matches("/dev/(null|zero|tty.*|pts/.*)"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static boolean hasHandler(long pid) {
    try {
      return Files.readAllLines(file(pid, "status"), StandardCharsets.ISO_8859_1).stream()
          .filter(line -> line.startsWith("SigCgt:"))
          .map(line -> new BigInteger(line.substring("SigCgt:".length()).strip(), 16))
          .anyMatch(caught -> caught.testBit(SIGTERM - 1));
    } catch (IOException e) {
      return false;
    }
  }

  private static Path file(long pid, String name) {
    return Path.of("/proc", Long.toString(pid), name);
  }
}
