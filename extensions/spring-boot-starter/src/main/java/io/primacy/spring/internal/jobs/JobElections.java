package io.primacy.spring.internal.jobs;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.annotations.LeaderOnlyMethod;
import io.primacy.spring.internal.methods.LeaderMethods;
import java.util.List;

/**
 * Lets {@link LeaderJobs}, which takes over Spring's scheduled tasks, find the election that each
 * {@link LeaderOnly} method belongs to. {@code PrimacyLifecycle} implements it.
 */
public interface JobElections {

  /** Returns the {@link LeaderOnly} methods that were found at startup. */
  List<LeaderOnlyMethod> annotatedMethods();

  /** Returns the job runner of the annotation's election. */
  JobRunner jobs(LeaderOnly annotation);

  /** Returns the object that runs the {@link LeaderOnly} methods of an election. */
  LeaderMethods methods(String election);
}
