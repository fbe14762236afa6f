package io.primacy.election.node.exec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A program's processes in a Linux control group (cgroup version 2), which they do not leave by
 * starting a session or becoming orphans. The kernel holds all state.
 */
final class ControlGroup extends ProcessGroup {

  // Users' log configurations refer to this name.
  private static final Logger LOG = System.getLogger(ProcessGroup.class.getName());

  private static final String PREFIX = "primacy-";

  private final Path directory;

  ControlGroup(String directory) {
    super(directory);
    this.directory = Path.of(directory);
  }

  static ControlGroup createBelowOwn(String owner) throws IOException {
    Path parentGroup = ownCgroup();
    Path group = parentGroup.resolve(PREFIX + owner + "-" + ProcessHandle.current().pid());
    Files.createDirectory(group);
    // Moving a process requires write access to cgroup.procs in both groups.
    if (!Files.isWritable(group.resolve("cgroup.procs"))
        || !Files.isWritable(parentGroup.resolve("cgroup.procs"))) {
      Files.deleteIfExists(group);
      throw new IOException("this user cannot move processes from " + parentGroup);
    }
    killAbandoned(parentGroup, PREFIX + owner + "-");
    return new ControlGroup(group.toString());
  }

  /*
   * Kills programs that were left running because their node and supervisor were killed at the same
   * time.
   */
  private static void killAbandoned(Path parentGroup, String prefix) throws IOException {
    List<String> neighbours = Files.readAllLines(parentGroup.resolve("cgroup.procs"));
    List<Path> groups;
    try (Stream<Path> all = Files.list(parentGroup)) {
      groups = all.filter(path -> isAbandoned(path, prefix, neighbours)).toList();
    }
    for (Path group : groups) {
      ControlGroup abandoned = new ControlGroup(group.toString());
      abandoned.kill();
      abandoned.remove(); // This succeeds only if the group is already empty.
    }
  }

  /**
   * Returns whether the supervisor that created a control group has exited.
   *
   * @param neighbours the processes in the parent group, where a live supervisor would be. It is
   *     not enough that the supervisor's process id exists, because another process may have reused
   *     it
   */
  static boolean isAbandoned(Path group, String prefix, List<String> neighbours) {
    String name = String.valueOf(group.getFileName());
    String pid = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
    return pid.matches("[0-9]{1,9}") && !neighbours.contains(pid);
  }

  private static Path ownCgroup() throws IOException {
    Path process = Path.of("/proc/self");
    if (!Files.exists(process.resolve("cgroup"))) {
      throw new IOException("this system has no control groups");
    }
    String path =
        Files.readAllLines(process.resolve("cgroup")).stream()
            // This prefix marks the entry for cgroup version 2.
            .filter(line -> line.startsWith("0::"))
            .map(line -> line.substring("0::".length()))
            .findFirst()
            .orElseThrow(() -> new IOException("control groups of version 2 are not enabled"));
    // Fields of /proc/self/mountinfo: 3 is the root of the mount, 4 the directory.
    String[] mount =
        Files.readAllLines(process.resolve("mountinfo")).stream()
            .filter(line -> line.contains(" - cgroup2 "))
            .map(line -> line.split(" "))
            .findFirst()
            .orElseThrow(() -> new IOException("control groups of version 2 are not mounted"));
    String root = mount[3].equals("/") ? "" : mount[3];
    String relativePath = path.startsWith(root) ? path.substring(root.length()) : path;
    return Path.of(mount[4] + relativePath);
  }

  @Override
  public Map<String, String> nodeEnvironment() {
    return Map.of();
  }

  @Override
  public void add(ProcessHandle process) throws IOException {
    Files.writeString(directory.resolve("cgroup.procs"), Long.toString(process.pid()));
  }

  @Override
  public boolean trackAddedProcess(long pid) {
    return true;
  }

  @Override
  public void scan() {}

  @Override
  List<ProcessHandle> members() {
    Set<ProcessHandle> found = new LinkedHashSet<>();
    forEachMember(directory, found::add);
    return List.copyOf(found);
  }

  @Override
  Optional<Long> hiddenMember() {
    Path members = directory.resolve("cgroup.procs");
    try {
      List<String> unseen =
          Files.readAllLines(members).stream()
              .filter(pid -> ProcessHandle.of(Long.parseLong(pid)).isEmpty())
              .toList();
      // The second read rules out processes that were not found because they had just exited.
      return Files.readAllLines(members).stream()
          .filter(unseen::contains)
          .map(Long::valueOf)
          .findFirst();
    } catch (IOException _) {
      return Optional.empty(); // The group was removed, so it was empty.
    }
  }

  /**
   * Visits the processes of a group, and of all subgroups that the program has created. A subgroup
   * that cannot be read, or that disappears meanwhile, does not hide the others.
   */
  private static void forEachMember(Path group, Consumer<ProcessHandle> action) {
    try (Stream<Path> entries = Files.list(group)) {
      List<Path> subgroups = entries.filter(Files::isDirectory).toList();
      try {
        // A threaded group refuses this read. Its processes are listed in a group above it.
        if (!isThreaded(group)) {
          for (String pid : Files.readAllLines(group.resolve("cgroup.procs"))) {
            ProcessHandle.of(Long.parseLong(pid)).ifPresent(action);
          }
        }
      } finally {
        subgroups.forEach(subgroup -> forEachMember(subgroup, action));
      }
    } catch (NoSuchFileException _) {
      // The group was removed, so it was empty.
    } catch (IOException | UncheckedIOException e) {
      LOG.log(Level.WARNING, "Cannot list the processes in " + group, e);
    }
  }

  private static boolean isThreaded(Path group) throws IOException {
    Path type = group.resolve("cgroup.type"); // Since Linux 4.14.
    return Files.exists(type) && Files.readString(type).strip().equals("threaded");
  }

  @Override
  public void kill() {
    try {
      Path kill = directory.resolve("cgroup.kill");
      if (Files.exists(kill)) {
        Files.writeString(kill, "1");
        return;
      }
      // Linux has cgroup.kill only since 5.14.
      forEachMember(directory, ProcessHandle::destroyForcibly);
    } catch (NoSuchFileException _) {
      // The group was removed, so it was empty.
    } catch (IOException e) {
      LOG.log(Level.WARNING, "The processes in " + directory + " cannot be killed now", e);
    }
  }

  @Override
  public boolean isRunning() {
    return !isEmpty();
  }

  @Override
  public boolean isEmpty() {
    try {
      return Files.readAllLines(directory.resolve("cgroup.events")).contains("populated 0");
    } catch (NoSuchFileException _) {
      return true;
    } catch (IOException _) {
      return false; // The state is unknown, for example because too many files are open.
    }
  }

  @Override
  public void remove() {
    try {
      Files.deleteIfExists(directory);
    } catch (IOException _) {
      // The group stays, because it still has processes or subgroups.
    }
  }
}
