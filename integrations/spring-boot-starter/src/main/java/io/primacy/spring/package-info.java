/**
 * Master election for Spring Boot. Add {@link io.primacy.spring.LeaderOnly} to the methods that
 * only one instance may run.
 *
 * <p>To read the implementation, start at {@code PrimacyLifecycle}, which joins the elections. A
 * call of a method goes through {@code LeaderOnlyInterceptor} to {@code LeaderMethods}. A scheduled
 * method with at least a minute between its runs is a <i>job</i>, which Primacy schedules instead
 * of Spring:
 *
 * <ol>
 *   <li>{@code LeaderJobs} takes the task from Spring at startup.
 *   <li>{@code JobRunner} checks each job several times a second while this instance leads.
 *   <li>{@code JobRules} decides whether it is due, late or missed.
 *   <li>{@code Job} records the start in the store and calls the method, on a thread of the
 *       application's scheduler.
 *   <li>{@code JobCall} follows that run until it ends.
 *   <li>{@code JobStatus} reports the record to {@code PrimacyEndpoint} and {@code JobMetrics}.
 * </ol>
 */
@NullMarked
package io.primacy.spring;

import org.jspecify.annotations.NullMarked;
