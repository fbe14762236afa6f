/**
 * Runs, makes up or skips cron jobs and other {@code @Scheduled} methods across changes of leader.
 * A scheduled method with at least a minute between its runs is a <i>job</i>, which Primacy
 * schedules instead of Spring:
 *
 * <ol>
 *   <li>{@code LeaderJobs} takes the task from Spring at startup.
 *   <li>{@code JobRunner} checks each job several times a second while this instance leads.
 *   <li>{@code JobRules} decides whether a run is due, made up late or skipped, with an {@code
 *       IntervalEvaluation} or a {@code CronEvaluation}.
 *   <li>{@code Job} records the start in the store and calls the method, on a thread of the
 *       application's scheduler.
 *   <li>{@code methods.JobCall} follows that run until it ends.
 *   <li>{@code JobStatus} reports the record to the actuator endpoint and the metrics.
 * </ol>
 *
 * <p>Spring schedules more frequent methods itself, and {@code methods} skips them on a standby.
 * {@code SerialRuns} keeps their runs apart.
 *
 * <p>Start at {@code JobRules}. May use {@code methods} and {@code annotations}.
 */
@NullMarked
package io.primacy.spring.internal.jobs;

import org.jspecify.annotations.NullMarked;
