/**
 * How the core reaches the store. A call passes through three layers:
 *
 * <ol>
 *   <li>{@code RecordClient} reads, follows and writes one record, and ignores outdated answers.
 *   <li>{@code StoreClient} rejects impossible answers, and notes failures in {@code
 *       StoreFailures}.
 *   <li>{@code StoreCalls} limits the number and duration of calls to the backend, and delivers
 *       each answer on the event loop.
 * </ol>
 *
 * <p>Not exported; no other module may use it.
 */
@NullMarked
package io.primacy.election.core.store;

import org.jspecify.annotations.NullMarked;
