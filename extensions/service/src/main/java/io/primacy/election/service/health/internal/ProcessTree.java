package io.primacy.election.service.health.internal;

import java.util.ArrayList;
import java.util.List;

/**
 * Kills a process with all its descendants. A handle identifies a process by its id and its start
 * time, so a process that reuses the id is not affected. Descendants whose parent has ended are not
 * found.
 */
public final class ProcessTree {

  private ProcessTree() {}

  /**
   * Sends SIGKILL to parents before their children, so that they cannot start new ones. Does not
   * wait.
   */
  public static void kill(ProcessHandle root) {
    List<ProcessHandle> children = root.children().toList();
    root.destroyForcibly();
    children.forEach(ProcessTree::kill);
  }

  /**
   * Kills the remaining children of a dead process, with their descendants.
   *
   * @param children the children as last seen while the process was alive
   * @return the killed children, without their descendants
   */
  public static List<ProcessHandle> killOrphans(List<ProcessHandle> children) {
    List<ProcessHandle> survivors = new ArrayList<>(children);
    survivors.removeIf(child -> !child.isAlive());
    survivors.forEach(ProcessTree::kill);
    return List.copyOf(survivors);
  }
}
