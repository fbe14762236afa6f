package io.primacy.spring.internal.jobs;

import io.primacy.election.JobHistory;
import io.primacy.election.Names;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.annotations.LeaderOnlyMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.springframework.aop.scope.ScopedProxyUtils;

/**
 * Assigns the names under which the store records an election's jobs. A name must stay the same
 * across Primacy versions and when Spring recreates a bean, because a renamed job counts as never
 * run.
 *
 * <p>Each schedule of a method is a job, named for example {@code reports.daily} and {@code
 * reports.daily-2}. Names are <em>reserved</em> in a fixed order at startup, <em>taken</em> when
 * Spring schedules the task, and <em>released</em> when it cancels the task. All jobs of an
 * election share one record in the store, which limits their number.
 */
public final class JobNames {

  /** Leaves room for the number that is appended when a method has several schedules. */
  private static final int MAX_NAME_LENGTH = 110;

  /** The kinds of schedule, in the order in which a method's schedules are numbered. */
  enum Kind {
    RATE,
    DELAY,
    CRON
  }

  private static final class Entry {

    final String name;
    final LeaderOnlyMethod method;
    final Kind kind;
    boolean taken;

    Entry(String name, LeaderOnlyMethod method, Kind kind) {
      this.name = name;
      this.method = method;
      this.kind = kind;
    }
  }

  private final List<Entry> entries = new ArrayList<>();

  /** Reserves the next name for a schedule, unless the jobs record is full. */
  synchronized void reserve(LeaderOnlyMethod method, Kind kind) {
    if (entries.size() < JobHistory.MOST_JOBS) {
      List<String> used = entries.stream().map(entry -> entry.name).toList();
      String name = name(method);
      for (int i = 2; used.contains(name); i++) {
        name = name(method) + "-" + i;
      }
      entries.add(new Entry(name, method, kind));
    }
  }

  /** Assigns a name to a schedule, or returns empty if the jobs record is full. */
  synchronized Optional<String> take(LeaderOnlyMethod method, Kind kind) {
    if (findUnused(method, kind).isEmpty()) {
      reserve(method, kind);
    }
    Optional<Entry> unused = findUnused(method, kind);
    unused.ifPresent(entry -> entry.taken = true);
    return unused.map(entry -> entry.name);
  }

  /** Keeps the name of a cancelled job for the next instance of its bean. */
  synchronized void release(String name) {
    entries.stream().filter(entry -> entry.name.equals(name)).forEach(entry -> entry.taken = false);
  }

  /**
   * Finds a reserved name of the method that is not in use, preferably for the same kind of
   * schedule. Any kind will do, because a refreshed bean may have changed the job's schedule.
   */
  private Optional<Entry> findUnused(LeaderOnlyMethod method, Kind kind) {
    List<Entry> unused =
        entries.stream().filter(entry -> !entry.taken && entry.method.equals(method)).toList();
    return unused.stream()
        .filter(entry -> entry.kind == kind)
        .findFirst()
        .or(() -> unused.stream().findFirst());
  }

  private static String name(LeaderOnlyMethod found) {
    String explicitName = found.annotation().job();
    if (!explicitName.isEmpty()) {
      return explicitName;
    }
    String bean =
        ScopedProxyUtils.isScopedTarget(found.bean())
            ? ScopedProxyUtils.getOriginalBeanName(found.bean())
            : found.bean();
    String name =
        (bean + "." + found.method().getName())
            .replaceAll("[^A-Za-z0-9._-]+", "-")
            .replaceFirst("^[^A-Za-z0-9]+", "");
    // Truncate at the front, because the method name is at the end.
    String end = name.substring(Math.max(0, name.length() - MAX_NAME_LENGTH));
    return Names.isValid(end) ? end : "job" + end;
  }

  /**
   * Checks the name that an annotation gives to a job.
   *
   * @throws StartupException if it is not a valid name
   */
  public static void requireValidName(LeaderOnlyMethod found) {
    String name = found.annotation().job();
    if (!name.isEmpty() && (!Names.isValid(name) || name.length() > MAX_NAME_LENGTH)) {
      throw new StartupException(
          "@LeaderOnly(job = \""
              + name
              + "\") on "
              + found.method()
              + " is not a name. Write 1 to "
              + MAX_NAME_LENGTH
              + " ASCII letters, digits, '.', '_' or '-', beginning with a letter or digit.");
    }
  }
}
