package io.primacy.spring;

import static java.util.Objects.requireNonNull;
import io.primacy.election.ElectionView;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.JobHistory;
import io.primacy.election.JobRun;
import io.primacy.election.JobRun.Result;
import io.primacy.election.Leadership;
import io.primacy.election.Timing;
import io.primacy.election.service.Activation;
import io.primacy.election.service.Component;
import io.primacy.election.spi.TimeSource;
import io.primacy.spring.JobRules.Moment;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** What a {@link Job} needs to know about its election. */
interface JobContext {

/** The time between two checks. It does not delay a job: each check looks this far ahead. */
  long CHECK_EVERY = 250;

  /** What the rules need to decide about a job, and the leadership under which it would run. */
  record Situation(Leadership leadership, Moment moment, Optional<JobRun> stored) {}

String election();

JobHistory history();

Timing timing();

/**
 * The situation of a job; empty unless this instance leads and has read the store since it was elected.
 *
 * @param scheduledAt when the application scheduled the job, in nanoseconds
 */
Optional<Situation> situation(String job, long scheduledAt);
}
