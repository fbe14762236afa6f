package io.primacy.election.jdbc.internal;

/**
 * The identifiers of a database server, which differ in the changes that they survive, and whether
 * the server accepts writes.
 *
 * @param address the server's host and port in the URL
 * @param id an identifier that is the same for every client, and for all members of a synchronous
 *     cluster
 * @param name identifies the server even after it has stopped being the primary
 * @param place identifies the server's installation even after its data was replaced, for example
 *     by a restore
 */
public record ServerIdentity(String address, String id, String name, String place, Mode mode) {

  /** Whether the server accepts writes, and so can confirm the renewal of a lease. */
  public enum Mode {
    WRITABLE,
    /** No connection can write, not even one that was open before. */
    READ_ONLY,
    /** This connection cannot write, but others may. */
    UNCERTAIN
  }
}
