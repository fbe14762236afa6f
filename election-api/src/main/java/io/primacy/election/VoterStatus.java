package io.primacy.election;

import static java.util.Objects.requireNonNull;

import java.util.Optional;

/**
 * The state of one voter: a process that keeps a copy of the records, and counts towards the
 * majority that every write needs.
 *
 * @param name its name in the setting {@code members}, or {@code host:port} if it has none
 * @param node the {@linkplain io.primacy.election.spi.BackendContext#node configured name} of the
 *     node or witness in whose process it runs; empty if that is not known
 * @param detail why it is not up to date, as a clause without a full stop, such as "its disk is
 *     full"; empty if there is nothing to add to the state
 */
public record VoterStatus(String name, Optional<String> node, State state, String detail) {

  /** Whether the store can rely on a voter. */
  public enum State {
    /** The voter works with the present leader of the voters, has caught up, and may vote. */
    UP_TO_DATE,

    /**
     * The voter runs, but is catching up, is cut off from the others, has left them, or has an
     * expired certificate.
     */
    NOT_READY,

    /** The voter does not answer. */
    UNREACHABLE,

    /**
     * The store cannot tell, for example because a firewall blocks the voter's port for clients.
     */
    UNKNOWN
  }

  public VoterStatus {
    requireNonNull(name, "name");
    requireNonNull(node, "node");
    requireNonNull(state, "state");
    requireNonNull(detail, "detail");
  }

  /** Creates the status of a voter whose node is not known. */
  public VoterStatus(String name, State state, String detail) {
    this(name, Optional.empty(), state, detail);
  }
}
