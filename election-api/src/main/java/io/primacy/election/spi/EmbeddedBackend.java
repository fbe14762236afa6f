package io.primacy.election.spi;

/** A backend of a store whose voters run inside the nodes instead of on separate servers. */
public interface EmbeddedBackend extends ElectionBackend {

  /**
   * Returns whether this process is one of the voters, which keep the records. The command {@code
   * ./primacy witness} requires its process to be a voter.
   */
  boolean isVoter();
}
