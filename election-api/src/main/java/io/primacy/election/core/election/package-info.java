/**
 * Decides which node leads, and handles candidates, claims, handovers and the calls to the
 * application's contender.
 *
 * <p>Start at {@code ElectionRules}, the algorithm. {@code Participation} executes its decisions,
 * and {@code LeadershipRunner} starts and stops the work. Leases and their renewals are in {@code
 * session}. {@code StoredJobs} only stores the runs of scheduled jobs; the Spring Boot starter's
 * {@code JobRules} decide when one runs or is skipped.
 *
 * <p>Internal. May use {@code loop}, {@code record}, {@code safety}, {@code store} and {@code
 * session}.
 */
@NullMarked
package io.primacy.election.core.election;

import org.jspecify.annotations.NullMarked;
