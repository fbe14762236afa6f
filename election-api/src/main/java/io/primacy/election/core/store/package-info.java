/**
 * How the core reaches the store.
 *
 * <p>Start at {@code RecordClient}, which reads, follows and writes one record, and ignores
 * outdated answers. Below it, {@code StoreClient} rejects impossible answers and notes failures in
 * {@code StoreFailures}. {@code StoreCalls} limits the number and duration of calls to the backend,
 * and delivers each answer on the event loop. {@code Rereads} finds the changes whose hint was
 * lost.
 *
 * <p>Internal. May use {@code loop}, {@code record} and {@code safety}.
 */
@NullMarked
package io.primacy.election.core.store;

import org.jspecify.annotations.NullMarked;
