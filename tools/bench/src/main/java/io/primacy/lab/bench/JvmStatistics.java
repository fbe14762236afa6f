package io.primacy.lab.bench;

import io.primacy.lab.cluster.Pause;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/** The memory and the processor time that a library uses in this process. */
final class JvmStatistics {

  private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)$");
  private static final int COLLECTIONS = 20;
  private static final Duration REST = Duration.ofMillis(100);

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final Duration OBSERVED = Duration.ofMillis(200);

  private JvmStatistics() {}

  /**
   * The size of all reachable objects in bytes, from the class histogram of the JVM after a
   * collection. The heap usage that the collector reports counts regions and is inaccurate by
   * hundreds of kilobytes.
   */
  static long reachableBytes() throws JMException, InterruptedException {
    // Repeated, because finalizers and cleaners make more objects unreachable after a collection.
    long least = histogramTotal();
    for (int i = 0; i < COLLECTIONS; i++) {
      Pause.take(REST);
      long now = histogramTotal();
      if (now >= least) {
        return now;
      }
      least = now;
    }
    throw new IllegalStateException(
        "The size of the reachable objects still decreases after " + COLLECTIONS + " collections");
  }

  private static long histogramTotal() throws JMException {
    String histogram =
        (String)
            ManagementFactory.getPlatformMBeanServer()
                .invoke(
                    new ObjectName("com.sun.management:type=DiagnosticCommand"),
                    "gcClassHistogram",
                    new Object[] {new String[0]},
                    new String[] {String[].class.getName()});
    Matcher total = TOTAL.matcher(histogram);
    if (!total.find()) {
      throw new IllegalStateException("The class histogram of this JVM has no total: " + histogram);
    }
    return Long.parseLong(total.group(1));
  }

  /**
   * The names of threads that still use a processor after a limit; empty as soon as there are none.
   * Such threads distort the figures that are measured at the same time.
   */
  static List<String> busyThreads(Duration limit) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    List<String> busy = busyThreads();
    while (!busy.isEmpty() && System.nanoTime() - deadline < 0) {
      busy = busyThreads();
    }
    return busy;
  }

  private static List<String> busyThreads() throws InterruptedException {
    Map<Long, Long> before = processorTimes();
    Pause.take(OBSERVED);
    return busySince(before);
  }

  /* A thread counts as busy from 25 % CPU, because several busy threads may share one core. */
  static List<String> busySince(Map<Long, Long> before) {
    TreeSet<String> busy = new TreeSet<>();
    processorTimes()
        .forEach((id, time) -> {
          ThreadInfo thread = THREADS.getThreadInfo(id); // Null if the thread has ended.
          if (thread != null && time - before.getOrDefault(id, time) >= OBSERVED.toNanos() / 4) {
            busy.add(thread.getThreadName());
          }
        });
    return List.copyOf(busy);
  }

  static Map<Long, Long> processorTimes() {
    Map<Long, Long> times = new HashMap<>();
    for (long id : THREADS.getAllThreadIds()) {
      times.put(id, THREADS.getThreadCpuTime(id));
    }
    return times;
  }
}
