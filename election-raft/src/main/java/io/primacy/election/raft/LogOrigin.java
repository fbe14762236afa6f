package io.primacy.election.raft;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.jgroups.Message;
import org.jgroups.protocols.TpHeader;

/**
 * Which cluster a voter's log belongs to, as far as that is decided. Every message between voters
 * carries its sender's origin.
 *
 * <p>The rules compare committed entries, which never change. So they hold however old a message
 * is, and never separate two voters of one cluster.
 *
 * @param id the id in the log. Only a leader reports one that is not committed yet
 * @param committed the log is committed at least up to this index
 */
record LogOrigin(Optional<ClusterId> id, long committed) {

  static final LogOrigin EMPTY = new LogOrigin(Optional.empty(), 0);

  /** Not the id of any protocol in earlier releases, which therefore ignore the header. */
  static final short HEADER_ID = 1521;

  Optional<ClusterId> committedId() {
    return id.filter(found -> found.index() <= committed);
  }

  /** Whether the two logs have committed different entries. */
  boolean conflictsWith(LogOrigin other) {
    return committedId().filter(other::rulesOut).isPresent()
        || other.committedId().filter(this::rulesOut).isPresent();
  }

  /**
   * Whether this log may accept a leader's entries. A leader has all committed entries of its
   * cluster, so even an id that it has not committed must fit.
   */
  boolean mayFollow(LogOrigin leader) {
    return leader.id.map(its -> !rulesOut(its)).orElse(committedId().isEmpty());
  }

  /* A log has at most one id, and cannot gain it at an index that is already committed. */
  private boolean rulesOut(ClusterId other) {
    return committedId().map(own -> !own.equals(other)).orElse(committed >= other.index());
  }

  /** The origin of a message's sender; empty if it runs an earlier release. */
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
    // Earlier releases discard a message with an unknown class of header, and this one holds bytes.
    return message.putHeaderIfAbsent(HEADER_ID, new TpHeader(out.array()));
  }

  /** For messages. */
  String describe() {
    return committedId().map(known -> "cluster id " + known).orElse("no cluster id");
  }
}
