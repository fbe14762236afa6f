package io.primacy.election.raft;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.jgroups.Message;
import org.jgroups.protocols.TpHeader;

/**
 * Identifies the cluster that a voter's log belongs to, once the log has a {@link ClusterId}. Every
 * message between voters carries its sender's origin.
 *
 * <p>The checks in this class compare committed entries, which never change. So their results hold
 * however old a message is, and never separate two voters of one cluster.
 *
 * @param id the id in the log. Only a leader reports one that is not committed yet
 * @param committed an index up to which the log is known to be committed
 */
record LogOrigin(Optional<ClusterId> id, long committed) {

  static final LogOrigin EMPTY = new LogOrigin(Optional.empty(), 0);

  /** The id of the message header that carries the origin. No protocol of JGroups has this id. */
  static final short HEADER_ID = 1521;

  /** Returns the cluster id, if the log entry that contains it is committed. */
  Optional<ClusterId> committedId() {
    return id.filter(found -> found.index() <= committed);
  }

  /** Returns whether the two logs have committed different entries. */
  boolean conflictsWith(LogOrigin other) {
    return committedId().filter(other::rulesOut).isPresent()
        || other.committedId().filter(this::rulesOut).isPresent();
  }

  /**
   * Returns whether this log may accept a leader's entries. A leader has all committed entries of
   * its cluster, so even an id that it has not committed must be compatible with this log.
   */
  boolean mayFollow(LogOrigin leader) {
    return leader.id.map(leaderId -> !rulesOut(leaderId)).orElse(committedId().isEmpty());
  }

  /*
   * Returns whether this log can never contain the given id. A log has at most one id, and cannot
   * gain it at an index that is already committed.
   */
  private boolean rulesOut(ClusterId other) {
    return committedId().map(localId -> !localId.equals(other)).orElse(committed >= other.index());
  }

  /** Returns the origin of a message's sender; empty if the message has none. */
  static Optional<LogOrigin> of(Message message) {
    if (!(message.getHeader(HEADER_ID) instanceof TpHeader header)
        || header.clusterName() == null
        || header.clusterName().length < Long.BYTES) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(header.clusterName());
    long committed = in.getLong();
    return Optional.of(new LogOrigin(ClusterId.decode(in), committed));
  }

  /** Adds this origin to a message that has none. */
  Message addTo(Message message) {
    ByteBuffer out = ByteBuffer.allocate(Long.BYTES + (id.isPresent() ? ClusterId.BYTES : 0));
    out.putLong(committed);
    id.ifPresent(known -> out.put(known.encode()));
    // The origin travels in a TpHeader, whose cluster name can hold arbitrary bytes. Preview 14
    // expects it there, and would discard a message with a header class that it does not know.
    return message.putHeaderIfAbsent(HEADER_ID, new TpHeader(out.array()));
  }

  /** Describes the cluster id for log and error messages. */
  String describe() {
    return committedId().map(known -> "cluster id " + known).orElse("no cluster id");
  }
}
