package io.primacy.election.raft;

import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.protocols.PingHeader;
import org.jgroups.protocols.raft.election.LeaderElected;
import org.jgroups.stack.Protocol;
import org.jgroups.util.MessageBatch;
import org.jspecify.annotations.Nullable;

/**
 * Drops all messages of voters whose log belongs to another cluster. It sits directly above the
 * transport, so to Raft such a voter is behind a network partition: it cannot vote, raise the term,
 * confirm an entry or receive one.
 *
 * <p>This filter adds a {@link LogOrigin}, which identifies the sender's cluster, to each outgoing
 * message, and checks the origin of each incoming one. <em>Legacy</em> voters run an earlier
 * release that sends no origin, and are judged by their Raft term instead.
 */
final class ClusterFilter extends Protocol {

  private final Supplier<LogOrigin> localOrigin;
  private final ForeignVoters foreignVoters;
  private final short electionProtocolId;

  /** The legacy voters that {@link #passesByTerm} has accepted, by name. */
  private final Map<String, Address> verifiedLegacyVoters = new ConcurrentHashMap<>();

  ClusterFilter(
      Supplier<LogOrigin> localOrigin, ForeignVoters foreignVoters, short electionProtocolId) {
    setId(LogOrigin.HEADER_ID);
    this.localOrigin = localOrigin;
    this.foreignVoters = foreignVoters;
    this.electionProtocolId = electionProtocolId;
  }

  @Override
  public @Nullable Object down(Message message) {
    return down_prot.down(localOrigin.get().addTo(message));
  }

  @Override
  public @Nullable Object up(Message message) {
    return passes(message) ? up_prot.up(message) : null;
  }

  @Override
  public void up(MessageBatch batch) {
    for (Iterator<Message> messages = batch.iterator(); messages.hasNext(); ) {
      if (!passes(messages.next())) {
        messages.remove();
      }
    }
    if (!batch.isEmpty()) {
      up_prot.up(batch);
    }
  }

  private boolean passes(Message message) {
    Address sender = message.getSrc();
    if (sender == null || foreignVoters.recognizeAsForeign(sender)) {
      return false;
    }
    LogOrigin local = localOrigin.get();
    Optional<LogOrigin> remote = LogOrigin.of(message);
    if (remote.isEmpty()) {
      return passesByTerm(message, local);
    }
    boolean conflicts = local.conflictsWith(remote.get());
    if (conflicts) {
      foreignVoters.add(sender, remote.get());
    }
    return !conflicts;
  }

  /**
   * Returns whether to accept a legacy voter's message. Such a voter must be able to join, because
   * an operator may downgrade a member of this cluster.
   *
   * <p>This release starts a new cluster at a {@linkplain ClusterId#randomTerm random term}, far
   * above any that is reached by counting from 1. In such a cluster, a low term reveals a foreign
   * log. The sender would adopt this cluster's term on joining, so only its discovery messages pass
   * until it has reported its own term.
   */
  private boolean passesByTerm(Message message, LogOrigin local) {
    Address sender = message.getSrc();
    Optional<String> voter = foreignVoters.nameOf(sender);
    boolean beganAtRandomTerm =
        local
            .committedId()
            .filter(clusterId ->
                clusterId.isInFirstLogEntry() && ClusterId.isInRandomRange(clusterId.term()))
            .isPresent();
    if (!beganAtRandomTerm
        || voter.isEmpty()
        || sender.equals(verifiedLegacyVoters.get(voter.get()))) {
      return true;
    }
    if (!(message.getHeader(electionProtocolId) instanceof LeaderElected response)) {
      askForTerm(sender);
      return message.getHeaders().values().stream().anyMatch(PingHeader.class::isInstance);
    }
    // A voter at term 0 has not taken part in any cluster yet.
    boolean termMatchesCluster =
        response.currTerm() == 0 || ClusterId.isInRandomRange(response.currTerm());
    if (termMatchesCluster) {
      verifiedLegacyVoters.put(voter.get(), sender);
    } else {
      foreignVoters.add(sender, LogOrigin.EMPTY);
    }
    return termMatchesCluster;
  }

  /*
   * Sends a message with term -1, because all releases answer a message about an earlier term with
   * their current term.
   */
  private void askForTerm(Address voter) {
    if (getTransport().getPhysicalAddressFromCache(voter) != null) {
      down(
          new EmptyMessage(voter)
              .putHeader(electionProtocolId, new LeaderElected(null).currTerm(-1))
              .setFlag(Message.Flag.OOB));
    }
  }
}
