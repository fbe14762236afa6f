/**
 * The interface for stores. A store reads, conditionally writes and watches small records; Primacy
 * builds the election on that.
 *
 * <h2>What you implement</h2>
 *
 * <p>Two interfaces, with four required methods each:
 *
 * <ul>
 *   <li>{@link io.primacy.election.spi.ElectionProvider}: {@code name}, {@code settings}, {@code
 *       capabilities} and {@code open}. Name your class in {@code
 *       META-INF/services/io.primacy.election.spi.ElectionProvider}.
 *   <li>{@link io.primacy.election.spi.ElectionBackend}: {@code read}, {@code write}, {@code watch}
 *       and {@code close}. Their arguments and results are nested in that interface.
 * </ul>
 *
 * <p>If your client library blocks, as JDBC does, implement the three methods of {@link
 * io.primacy.election.spi.BlockingBackend.RecordConnection} instead of the second interface, and
 * return a {@link io.primacy.election.spi.BlockingBackend} from {@code open}.
 *
 * <p>The provider declares each {@link io.primacy.election.spi.Setting} and {@link
 * io.primacy.election.spi.Capability}, and receives a {@link
 * io.primacy.election.spi.BackendContext} with the validated {@link
 * io.primacy.election.spi.Settings}. The backend returns a {@link
 * io.primacy.election.spi.Registration} for each watch, and reports problems as a {@link
 * io.primacy.election.spi.BackendException}.
 *
 * <h2>Helper classes</h2>
 *
 * <ul>
 *   <li>{@link io.primacy.election.spi.Calls} ends every call within its timeout. Give it an {@link
 *       io.primacy.election.spi.EventLoop} from the context's {@link
 *       io.primacy.election.spi.Environment}, which also has the {@link
 *       io.primacy.election.spi.TimeSource}. You use those three, but never implement them.
 *   <li>{@link io.primacy.election.spi.Watchers} keeps track of watches and notifies them.
 * </ul>
 *
 * <h2>What most stores can ignore</h2>
 *
 * <ul>
 *   <li>All default methods. Most add information for operators: for example, {@link
 *       io.primacy.election.spi.ElectionBackend#voters} tells {@code doctor} which of the store's
 *       voters are alive.
 *   <li>{@link io.primacy.election.spi.EmbeddedBackend} and the package {@link
 *       io.primacy.election.spi.embedded}, unless the store's voters run inside the nodes.
 *   <li>{@link io.primacy.election.spi.StoreRecovery}, unless the store can lose confirmed writes.
 *   <li>{@link io.primacy.election.spi.SharedSessions}, unless the store has a recovery.
 *   <li>{@link io.primacy.election.spi.WritePurpose}, unless the store treats renewals specially.
 *   <li>The package {@link io.primacy.election.spi.jdbc}, unless the store is the application's
 *       database.
 * </ul>
 *
 * <h2>How to start</h2>
 *
 * <p>{@code java -jar primacy-tck-VERSION.jar NAME} creates a project with both classes and the
 * test that certifies them. {@code docs/vendors/write-a-store.md} is the tutorial, and {@code
 * docs/vendors/spec.md} has the rules. A store uses only these packages and the value types of
 * {@code io.primacy.election}.
 */
@NullMarked
package io.primacy.election.spi;

import org.jspecify.annotations.NullMarked;
