package io.primacy.spring.internal.jobs;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.annotations.LeaderOnlyAnnotations;
import io.primacy.spring.internal.annotations.LeaderOnlyMethod;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Warns if the {@link LeaderOnly} attribute {@code job}, {@code makeUpMissed} or {@code
 * repeatUnfinished} has no effect, because the store records no runs of the method.
 */
final class JobAttributes {

  private static final Logger LOG = System.getLogger("io.primacy.spring.JobAttributes");

  /* The locations of the annotations that have an effect, or were already reported. */
  private final Set<String> handled = ConcurrentHashMap.newKeySet();

  void markRecorded(LeaderOnlyMethod method) {
    handled.add(annotationLocation(method));
  }

  /** Reports the methods that no schedule calls directly. */
  void warnIfUnscheduled(List<LeaderOnlyMethod> all, Predicate<LeaderOnlyMethod> hasTask) {
    List<String> scheduled =
        all.stream()
            .filter(hasTask.or(each -> LeaderOnlyAnnotations.isScheduled(each.method())))
            .map(JobAttributes::annotationLocation)
            .toList();
    for (LeaderOnlyMethod method : all) {
      if (!scheduled.contains(annotationLocation(method))) {
        warnNotRecorded(
            method,
            "it has no @Scheduled. A schedule on another bean or in code restarts with each"
                + " instance, so the work can run twice or never. Put @Scheduled and @LeaderOnly on"
                + " the same method.");
      }
    }
  }

  void warnNotRecorded(LeaderOnlyMethod method, String causeAndFix) {
    List<String> attributes = attributesSetIn(method.annotation());
    if (!attributes.isEmpty() && handled.add(annotationLocation(method))) {
      LOG.log(
          Level.WARNING,
          "@LeaderOnly on {0} sets {1}, which has no effect: {2}",
          annotationLocation(method),
          String.join(" and ", attributes),
          causeAndFix);
    }
  }

  /**
   * Describes where a method's annotation is declared. All methods share the location of a
   * class-level annotation, which has an effect if any of them is a job.
   */
  private static String annotationLocation(LeaderOnlyMethod found) {
    return AnnotatedElementUtils.hasAnnotation(found.method(), LeaderOnly.class)
        ? found.method().toString()
        : "the class of bean '" + found.bean().replaceFirst("^scopedTarget[.]", "") + "'";
  }

  private static List<String> attributesSetIn(LeaderOnly annotation) {
    List<String> names = new ArrayList<>();
    if (!annotation.job().isEmpty()) {
      names.add("job");
    }
    if (annotation.makeUpMissed()) {
      names.add("makeUpMissed");
    }
    if (annotation.repeatUnfinished()) {
      names.add("repeatUnfinished");
    }
    return names;
  }
}
