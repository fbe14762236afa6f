package io.primacy.election.service;

import io.primacy.election.internal.DaemonThreads;
import java.util.concurrent.ThreadFactory;

/**
 * Creates and names the threads of this module, and logs their uncaught exceptions. Event loops and
 * health checks get theirs from the {@code Environment}.
 */
final class ServiceThreads {

  /** Creates plain threads; tests replace it with a factory that fails. */
  static final ThreadFactory FACTORY = Thread::new;

  private static final String PREFIX = "primacy-";

  private ServiceThreads() {}

  /** Creates a daemon thread without starting it. */
  static Thread daemon(String name, Runnable task) {
    return daemon(FACTORY, name, task);
  }

  /** Creates a daemon thread with the given factory, without starting it. */
  static Thread daemon(ThreadFactory factory, String name, Runnable task) {
    return DaemonThreads.create(ServiceThreads.class.getName(), factory, PREFIX + name, task);
  }
}
