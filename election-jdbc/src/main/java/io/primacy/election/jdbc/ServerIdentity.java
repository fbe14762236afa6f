package io.primacy.election.jdbc;

/**
 * What a server says about itself.
 *
 * @param address its host and port in the URL
 * @param id the same for every client, and for all members of a synchronous cluster
 * @param name identifies it even after it has stopped being the primary
 * @param place identifies it even after its data was replaced, for example by a restore
 */
public record ServerIdentity(String address, String id, String name, String place, Mode mode) {

  /** Whether it can confirm a lease. */
  public enum Mode {
    WRITABLE,
    /** No connection can write, not even one that was open before. */
    READ_ONLY,
    /** This connection cannot write, but others may. */
    UNCERTAIN
  }
}
