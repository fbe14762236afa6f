package io.primacy.election.node.exec;

import static io.primacy.testing.Await.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of a control group whose processes survive every kill, until the test ends them. */
public final class FakeControlGroup {

  private final Path directory;

  /** Creates a populated group below a directory. */
  public FakeControlGroup(Path parent) throws IOException {
    directory = Files.createDirectory(parent.resolve("cgroup"));
    Files.createFile(directory.resolve("cgroup.kill"));
    Files.createFile(directory.resolve("cgroup.procs"));
    setPopulated(true);
  }

  /** Returns the group as a node or its supervisor sees it. */
  public ProcessGroup group() {
    return ProcessGroup.of(directory.toString());
  }

  /** Sets whether the kernel reports processes in the group. */
  public void setPopulated(boolean populated) throws IOException {
    Files.writeString(directory.resolve("cgroup.events"), "populated " + (populated ? 1 : 0));
  }

  /** Waits until the group has been killed at least this many more times. */
  public void awaitKills(int count) throws IOException {
    Path kill = directory.resolve("cgroup.kill");
    for (int i = 1; i <= count; i++) {
      Files.writeString(kill, "");
      await("kill " + i).until(() -> Files.size(kill) > 0);
    }
  }
}
