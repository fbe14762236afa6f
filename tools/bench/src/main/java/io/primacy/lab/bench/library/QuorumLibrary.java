package io.primacy.lab.bench.library;

/** The ways to elect a leader with three voters, so that any one machine may fail. */
public enum QuorumLibrary {
  HAZELCAST("FencedLock"),
  ZOOKEEPER("Primacy on ZooKeeper"),
  RAFT("Primacy on Raft"),
  ATOMIX("Primacy on Atomix");

  private final String title;

  QuorumLibrary(String title) {
    this.title = title;
  }

  /** The name in reports. */
  public String title() {
    return title;
  }

  /** Whether this is an alternative to Primacy. */
  public boolean isRival() {
    return this == HAZELCAST;
  }

  /** Whether the voters run inside the application's processes. */
  public boolean isEmbedded() {
    return this != ZOOKEEPER;
  }

  /** A client whose process may also contain a voter. */
  @SuppressWarnings("try") // close() may be interrupted
  public interface Member extends ElectionLibrary.Client {

    /** Whether this process contains the voters' own leader. */
    boolean leadsVoters() throws Exception;
  }
}
