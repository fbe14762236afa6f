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
  private static final long MAX_MARK = 1L << 52;
  private static final String ROOT_UID = "0";
  private static final String INIT_PID = "1";
  private static final int AT_SECURE = 23; // An entry type in Linux's auxiliary vector.

  /* Linux allows about 6 MiB for the environment and the arguments of a process. */
  private static final int MAX_BYTES = 8 << 20;

  private final Path proc;
  private final String mark;
  private final String markedLimitBytes;
  private final boolean isRoot;
  private final ProgramNamespaces namespaces;
  private final Set<String> trustedUsers = new HashSet<>();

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
    this.markedLimitBytes = mark.matches("[0-9]{1,16}") ? "" + Long.parseLong(mark) * KIBIBYTE : "";
    user("self").ifPresent(trustedUsers::add);
    this.isRoot = trustedUsers.contains(ROOT_UID);
    this.namespaces = new ProgramNamespaces(proc);
  }

  /** Creates a unique mark. It is below this process's hard limit, which cannot be raised. */
  static String newMark(Path proc) {
    long highest =
        find(HARD_LIMIT, proc.resolve("self").resolve("limits"))
            .map(bytes -> Math.min(MAX_MARK, Long.parseLong(bytes) / KIBIBYTE))
            .orElse(MAX_MARK);
    return Long.toString(new SecureRandom().nextLong(highest / 2, Math.max(highest, 1)));
  }

  /** Returns the environment variable that marks the program's first process. */
  Map<String, String> environment() {
    return Map.of(VARIABLE, mark);
  }

  /** Returns the shell command that marks the shell, and so the program that it execs. */
  String shellCommand() {
    return markedLimitBytes.isEmpty() ? "" : "ulimit -m " + mark + "; ";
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
  void trustUserOf(long pid) {
    // Never trust root this way: anybody can start a root process, such as sudo waiting for a
    // password.
    user(Long.toString(pid)).filter(user -> !user.equals(ROOT_UID)).ifPresent(trustedUsers::add);
  }

  /**
   * Returns whether a process belongs to the program, judging by its namespace, its marks and its
   * user.
   */
  boolean contains(long pid) {
    return LiveThread.of(proc, pid).filter(this::contains).isPresent();
  }

  private boolean contains(String process) {
    return namespaces.contains(process)
        || ((hasLimit(process) || hasVariable(process))
            && user(process).filter(trustedUsers::contains).isPresent()
            && (!isRoot
                || (isOrphan(process)
                    && !isPrivilegedProgram(process)
                    && !namespaces.isOutside(process))));
  }

  /* Linux reparents an orphan to init, or to a subreaper among this node's ancestors. */
  private boolean isOrphan(String process) {
    String parent = find(PARENT, proc.resolve(process).resolve("status")).orElse("");
    Optional<String> ancestor = Optional.of("self");
    while (ancestor.isPresent() && !ancestor.get().equals(parent)) {
      ancestor = find(PARENT, proc.resolve(ancestor.get()).resolve("status"));
    }
    return parent.equals(INIT_PID) || ancestor.isPresent();
  }

  /*
   * Returns whether a process is root because of a setuid executable. Linux flags that in the
   * auxiliary vector, and may hide the vector of such a process.
   */
  private boolean isPrivilegedProgram(String process) {
    if (!user(process).equals(Optional.of(ROOT_UID))) {
      return false;
    }
    byte[] vector = read(proc.resolve(process).resolve("auxv")).getBytes(ISO_8859_1);
    ByteBuffer pairs = ByteBuffer.wrap(vector).order(ByteOrder.nativeOrder());
    // The vector consists of pairs of type and value, which are shorter in a 32-bit program. Types
    // are small numbers, so the first eight bytes reveal the word size.
    boolean is64Bit = vector.length >= Long.BYTES && pairs.getLong(0) < 1 << 16;
    while (pairs.remaining() >= 2 * (is64Bit ? Long.BYTES : Integer.BYTES)) {
      long type = is64Bit ? pairs.getLong() : pairs.getInt();
      long value = is64Bit ? pairs.getLong() : pairs.getInt();
      if (type == AT_SECURE) {
        return value != 0;
      }
    }
    return true;
  }

  private boolean hasLimit(String process) {
    return find(HARD_LIMIT, proc.resolve(process).resolve("limits"))
        .filter(markedLimitBytes::equals)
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
