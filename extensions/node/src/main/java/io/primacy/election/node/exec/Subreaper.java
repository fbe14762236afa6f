package io.primacy.election.node.exec;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.primacy.election.internal.stores.Subprocess;
import io.primacy.election.node.console.CommandException;
import io.primacy.election.node.console.ExitCode;
import io.primacy.election.node.console.NodeThreads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Makes Linux hand the orphans among this process's descendants to this process instead of init, so
 * that they stay its descendants whatever they do. In return, this process must <em>reap</em> them:
 * an orphan that has exited remains a zombie until its exit code is collected.
 *
 * <p>Java collects the exit codes of the processes that it has started, and reports 0 if somebody
 * else was faster. A failed program would then look successful. So this class never reaps a process
 * from {@link Subprocess}, such as the node, the program or a health check. For a process that was
 * started otherwise, such as ZooKeeper's {@code kinit}, Java has a grace period.
 */
final class Subreaper implements AutoCloseable {

  private static final Logger LOG = System.getLogger(ProcessGroup.class.getName());

  private static final Duration GRACE_PERIOD = Duration.ofMillis(200);

  // From Linux's headers. The values are the same on all processors.
  private static final int PR_SET_CHILD_SUBREAPER = 36;
  private static final int P_ALL = 0;
  private static final int P_PID = 1;
  private static final int WNOHANG = 1;
  private static final int WEXITED = 4;
  private static final int WNOWAIT = 0x1000000;
  private static final int SIGINFO_BYTES = 128;
  // In siginfo_t, the process id follows three ints, and is aligned like a pointer.
  private static final long PID_OFFSET = ADDRESS.byteSize() == Long.BYTES ? 16 : 12;

  private final MethodHandle prctl =
      link(
          "prctl",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG),
          Linker.Option.firstVariadicArg(1));
  private final MethodHandle waitid =
      link("waitid", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
  private final MemorySegment siginfo = Arena.ofAuto().allocate(SIGINFO_BYTES, Long.BYTES);
  private final Thread thread = NodeThreads.daemon("orphans", this::reapRegularly);

  private Subreaper() {}

  /**
   * Makes this process a subreaper. Call this only on Linux.
   *
   * @throws CommandException if that fails, because detached processes would then escape
   */
  static Subreaper start() {
    try {
      Subreaper subreaper = new Subreaper();
      subreaper.setAdopting(true);
      subreaper.thread.start();
      return subreaper;
    } catch (RuntimeException | LinkageError e) {
      throw new CommandException(
          ExitCode.CONFIGURATION,
          "'exec' has no control group and cannot become a subreaper, so it could not stop all"
              + " processes of its program ("
              + e
              + "). Allow Java's native access and prctl(PR_SET_CHILD_SUBREAPER), or provide a"
              + " control group as in docs/start/exec.md.");
    }
  }

  @SuppressWarnings("restricted") // The launchers enable native access.
  private static MethodHandle link(String name, FunctionDescriptor type, Linker.Option... options) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
  }

  private void setAdopting(boolean isAdopting) {
    int result;
    try {
      result = (int) prctl.invokeExact(PR_SET_CHILD_SUBREAPER, isAdopting ? 1L : 0L);
    } catch (Throwable e) {
      throw new IllegalStateException("prctl cannot be called", e);
    }
    if (result != 0) {
      throw new IllegalStateException("the system refused prctl");
    }
  }

  private void reapRegularly() {
    boolean hasWarned = false;
    while (true) {
      try {
        List<Integer> zombies = zombies();
        Thread.sleep(GRACE_PERIOD);
        zombies.forEach(this::reap);
      } catch (InterruptedException _) {
        return;
      } catch (RuntimeException | Error e) { // A lack of memory or descriptors may be temporary.
        if (!hasWarned) {
          hasWarned = true;
          LOG.log(Level.WARNING, "Cannot reap orphaned processes; trying again", e);
        }
        LockSupport.parkNanos(GRACE_PERIOD.toNanos());
      }
    }
  }

  private List<Integer> zombies() {
    // This call is far cheaper than a list of the children, and finds those that /proc hides.
    int first = exitedChild(P_ALL, 0, WNOWAIT);
    if (first == 0) {
      return List.of();
    }
    Stream<Integer> children = ProcessHandle.current().children().map(child -> (int) child.pid());
    return Stream.concat(Stream.of(first), children)
        .distinct()
        .filter(pid -> exitedChild(P_PID, pid, WNOWAIT) != 0)
        .toList();
  }

  private void reap(int pid) {
    if (!Subprocess.isStarting() && !Subprocess.isRunning(pid)) {
      exitedChild(P_PID, pid, 0);
    }
  }

  /* Returns the id of a child that has exited, or 0. Reaps it, unless the option is WNOWAIT. */
  private int exitedChild(int selector, int pid, int option) {
    int result;
    try {
      result = (int) waitid.invokeExact(selector, pid, siginfo, WEXITED | WNOHANG | option);
    } catch (Throwable e) {
      throw new IllegalStateException("waitid cannot be called", e);
    }
    return result == 0 ? siginfo.get(JAVA_INT, PID_OFFSET) : 0; // It fails if there is no child.
  }

  @Override
  public void close() {
    setAdopting(false);
    thread.interrupt();
  }
}
