package io.primacy.election.node.exec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the processes of a program that has no control group, even after their parents have
 * exited. They inherit two marks: an environment variable, and a limit for resident memory.
 *
 * <p>The limit is the more reliable mark. Servers that set their process title, such as PostgreSQL,
 * overwrite their environment, and only the same user can read it. A process keeps its limits when
 * it sets its title, when it starts a session and when it changes its user, and everybody can read
 * them. Linux has ignored this particular limit since version 2.4.30, so its value can be any large
 * number.
 *
 * <p>Since the limit is public, other users can give their processes the same limit. So a marked
 * process only counts if it belongs to the user of this node, or to one that the program is known
 * to use.
 *
 * <p>If this node runs as root, that is not sufficient: other users can start marked processes of
 * these users, for example with sudo, and this node could kill them. So a marked process then
 * counts only under three conditions: it is an orphan (all others are found through their parents),
 * it did not become root through a setuid program such as sudo, and it is not outside the
 * {@linkplain ProgramNamespaces namespace} of the program.
 *
 * <p>Not thread-safe.
 */
final class MarkedProcesses {

  private static final String VARIABLE = "PRIMACY_GROUP";
  private static final Pattern HARD_LIMIT =
      Pattern.compile("^Max resident set +\\S+ +([0-9]+)", Pattern.MULTILINE);
  private static final Pattern REAL_USER = Pattern.compile("^Uid:\\s+([0-9]+)", Pattern.MULTILINE);
  private static final Pattern PARENT = Pattern.compile("^PPid:\\s+([0-9]+)", Pattern.MULTILINE);
  private static final long KIBIBYTE = 1024; // The unit of ulimit.
  // The highest mark, in KiB. It still fits into a long when converted to bytes.
  private static final long HIGHEST = 1L << 52;
  private static final String ROOT = "0";
  private static final String INIT = "1";
  private static final int AT_SECURE = 23; // An entry type in Linux's auxiliary vector.

  /* Linux allows about 6 MiB for the environment and the arguments of a process. */
  private static final int MAX_BYTES = 8 << 20;

  private final Path proc;
  private final String mark;
  private final String limit;
  private final boolean isRoot;
  private final ProgramNamespaces namespaces;
  private final Set<String> users = new HashSet<>();

  /**
   * Creates a matcher for the processes with the given mark.
   *
   * @param proc the path of {@code /proc}. Only Linux has it, so no process is recognized elsewhere
   * @param mark the result of {@link #newMark}
   */
  MarkedProcesses(Path proc, String mark) {
    this.proc = proc;
    this.mark = mark;
    // A supervisor of an earlier release passes a non-numeric mark, which cannot serve as a limit.
    this.limit = mark.matches("[0-9]{1,16}") ? "" + Long.parseLong(mark) * KIBIBYTE : "";
    user("self").ifPresent(users::add);
    this.isRoot = users.contains(ROOT);
    this.namespaces = new ProgramNamespaces(proc);
  }

  /** Creates a unique mark. It is below this process's hard limit, which cannot be raised. */
  static String newMark(Path proc) {
    long highest =
        find(HARD_LIMIT, proc.resolve("self").resolve("limits"))
            .map(bytes -> Math.min(HIGHEST, Long.parseLong(bytes) / KIBIBYTE))
            .orElse(HIGHEST);
    return Long.toString(new SecureRandom().nextLong(highest / 2, Math.max(highest, 1)));
  }

  /** Returns the environment variable that marks the program's first process. */
  Map<String, String> environment() {
    return Map.of(VARIABLE, mark);
  }

  /** Returns the shell command that marks the shell, and so the program that it execs. */
  String shellCommand() {
    return limit.isEmpty() ? "" : "ulimit -m " + mark + "; ";
  }

  /** Records the namespace of a process that the node started for the program. */
  void addNamespace(long pid) {
    namespaces.add(Long.toString(pid));
  }

  /** Forgets the program after all its processes have exited. */
  void clear() {
    namespaces.clear();
  }

  /** Records the user of a process that certainly belongs to the program. */
  void add(long pid) {
    // Never trust root this way: anybody can start a root process, such as sudo waiting for a
    // password.
    user(Long.toString(pid)).filter(user -> !user.equals(ROOT)).ifPresent(users::add);
  }

  /**
   * Returns whether a process belongs to the program, judging by its namespace, its marks and its
   * user.
   */
  boolean contains(long pid) {
    String process = Long.toString(pid);
    return namespaces.contains(process)
        || ((hasLimit(process) || hasVariable(process))
            && user(process).filter(users::contains).isPresent()
            && (!isRoot
                || (hasLostParent(process)
                    && !isPrivilegedProgram(process)
                    && !namespaces.isOutside(process))));
  }

  /* Linux reparents an orphan to init, or to a subreaper among this node's ancestors. */
  private boolean hasLostParent(String process) {
    String parent = find(PARENT, proc.resolve(process).resolve("status")).orElse("");
    Optional<String> adopts = Optional.of("self");
    while (adopts.isPresent() && !adopts.get().equals(parent)) {
      adopts = find(PARENT, proc.resolve(adopts.get()).resolve("status"));
    }
    return parent.equals(INIT) || adopts.isPresent();
  }

  /*
   * Returns whether a process is root because of a setuid executable. Linux flags that in the
   * auxiliary vector, and may hide the vector of such a process.
   */
  private boolean isPrivilegedProgram(String process) {
    if (!user(process).equals(Optional.of(ROOT))) {
      return false;
    }
    byte[] vector = read(proc.resolve(process).resolve("auxv")).getBytes(ISO_8859_1);
    ByteBuffer pairs = ByteBuffer.wrap(vector).order(ByteOrder.nativeOrder());
    // The vector consists of pairs of type and value, which are shorter in a 32-bit program. Types
    // are small numbers, so the first eight bytes reveal the word size.
    boolean isLong = vector.length >= Long.BYTES && pairs.getLong(0) < 1 << 16;
    while (pairs.remaining() >= 2 * (isLong ? Long.BYTES : Integer.BYTES)) {
      long type = isLong ? pairs.getLong() : pairs.getInt();
      long value = isLong ? pairs.getLong() : pairs.getInt();
      if (type == AT_SECURE) {
        return value != 0;
      }
    }
    return true;
  }

  private boolean hasLimit(String process) {
    return find(HARD_LIMIT, proc.resolve(process).resolve("limits"))
        .filter(limit::equals)
        .isPresent();
  }

  private boolean hasVariable(String process) {
    return read(proc.resolve(process).resolve("environ")).contains(VARIABLE + "=" + mark + "\0");
  }

  private Optional<String> user(String process) {
    return find(REAL_USER, proc.resolve(process).resolve("status"));
  }

  private static Optional<String> find(Pattern pattern, Path file) {
    Matcher matcher = pattern.matcher(read(file));
    return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  private static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(MAX_BYTES), ISO_8859_1);
    } catch (IOException e) {
      return ""; // The process has ended or belongs to another user, or this is not Linux.
    }
  }
}
