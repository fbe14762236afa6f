package io.primacy.fence.jdbc;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Contender;
import io.primacy.election.EndReason;
import io.primacy.election.LeaderElection;
import io.primacy.election.Leadership;
import java.util.function.Supplier;

/**
 * A contender that <em>enters</em> a {@link JdbcFence}, that is, stores its token in the database,
 * before it calls the application's code.
 *
 * <p>If the database rejects the token as stale, which happens after the coordination store was
 * wiped or replaced, the code is not called. The leadership ends at once, and the next token is
 * higher than the highest one in the database.
 *
 * <p>Transactions that the database refuses later, because another leader has entered, are counted:
 * see {@link LeaderElection#refusedWrites}. If a transaction finds that the database has lost the
 * entry, in a failover or a restore, the leadership ends, and the next leadership enters again.
 *
 * <p>If the database cannot be reached, {@code granted} throws, so that another node can lead.
 */
public final class FencedContender implements Contender {

  /** The application's code. The rules for calls of a {@link Contender} apply. */
  public interface Code {

    /**
     * Called when this node leads and has entered the fence.
     *
     * @param entry protects the writes of this leadership
     * @throws Exception as for a {@link Contender}
     */
    void granted(Leadership leadership, FenceEntry entry) throws Exception;

    /** Called once for each {@code granted}, as for a {@link Contender}. */
    void revoked(Leadership leadership, EndReason reason) throws Exception;
  }

  private final LeaderElection election;
  private final JdbcFence fence;
  private final Supplier<String> node;
  private final Code code;
  private boolean granted; // Confined to the callbacks of the election, which never overlap.

  /**
   * Creates a contender for one {@linkplain LeaderElection#campaign campaign}.
   *
   * @param election the election of the campaign
   * @param fence the fence of the database that the code writes to
   * @param node the name of this node, for messages
   */
  public FencedContender(LeaderElection election, JdbcFence fence, String node, Code code) {
    this(election, fence, () -> node, code);
    requireNonNull(node, "node");
  }

  /**
   * Creates a contender for a node that picks a free name, which can change.
   *
   * @param node supplies this node's current name, for messages
   */
  public FencedContender(
      LeaderElection election, JdbcFence fence, Supplier<String> node, Code code) {
    this.election = requireNonNull(election, "election");
    this.fence = requireNonNull(fence, "fence");
    this.node = requireNonNull(node, "node");
    this.code = requireNonNull(code, "code");
  }

  @Override
  public void granted(Leadership leadership) throws Exception {
    RejectionReporter reporter = new RejectionReporter(leadership, () -> election);
    FenceEntry entry;
    try {
      entry = reporter.attachTo(fence.enter(leadership.token(), node.get()));
    } catch (StaleTokenException stale) {
      reporter.endLeadershipAndRaiseToken(stale);
      return;
    }
    granted = true;
    code.granted(leadership, entry);
  }

  @Override
  public void revoked(Leadership leadership, EndReason reason) throws Exception {
    if (granted) {
      granted = false;
      code.revoked(leadership, reason);
    }
  }
}
