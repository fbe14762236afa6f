package io.primacy.lab.bench.library;

import io.primacy.lab.bench.library.ElectionLibrary.LeaderTask;
import java.sql.Connection;
import java.time.Duration;
import java.util.Locale;

/** A library that elects a leader, used as its documentation shows. */
public interface ElectionLibrary {

  /** The name in reports; unique on one backend. */
  String name();

  default Backend backend() {
    return Backend.ZOOKEEPER;
  }

  /** Returns this library, configured for a leader that writes to the given database. */
  default ElectionLibrary withDatabase(String url) {
    return this;
  }

  /**
   * Connects a participant.
   *
   * @param service the address of the service, or a kubeconfig
   * @param node the name of the participant
   * @param session the timeout of the session or lease
   */
  Client connect(String service, String node, Duration session) throws Exception;

  /** A participant with one connection, in any number of elections. */
  @SuppressWarnings("try") // close() may be interrupted
  interface Client extends AutoCloseable {

    /** Enters an election; may return before the store has recorded the candidate. */
    Candidate campaign(String election, LeaderTask task) throws Exception;

    /** Enters an election; returns when the store has recorded the candidate. */
    default Candidate campaignAndWait(String election, LeaderTask task) throws Exception {
      Candidate candidate = campaign(election, task);
      candidate.awaitRecorded();
      return candidate;
    }

    /** Leaves all elections and disconnects. */
    @Override
    void close() throws Exception;
  }

  /** A participant of one election. */
  interface Candidate {

    /** Returns when the store has recorded the candidate. */
    void awaitRecorded() throws Exception;

    /** The library's answer to the question whether this participant is the leader. */
    boolean isLeader();

    /** Begins a transaction of the leader, with a check if the library needs one here. */
    default void begin(Connection connection) throws Exception {}

    /** Commits a transaction of the leader, with a check if the library has one. */
    default void commit(Connection connection) throws Exception {
      connection.commit();
    }

    /** Stops the leader's task, then leaves the election; the client stays connected. */
    void leave() throws Exception;
  }

  /** A candidate that can name its successor. */
  interface TargetedCandidate extends Candidate {

    /** Transfers the leadership to another candidate; returns when the transfer is decided. */
    void handOverTo(String node) throws Exception;
  }

  /** The work of a leader. The library calls both methods on its own threads. */
  interface LeaderTask {

    /** The participant became leader. */
    void start();

    /** The last call before the library lets another participant lead. */
    void stop();

    /** A task that only reacts to its start. */
    static LeaderTask onStart(Runnable start) {
      return new LeaderTask() {
        @Override
        public void start() {
          start.run();
        }

        @Override
        public void stop() {}
      };
    }
  }

  /** The store that keeps the elections. */
  public enum Backend {
    ZOOKEEPER("ZooKeeper"),
    POSTGRES("PostgreSQL"),
    MYSQL("MariaDB"),
    KUBERNETES("Kubernetes");

    private final String title;

    Backend(String title) {
      this.title = title;
    }

    public String title() {
      return title;
    }

    /** The name of Primacy's provider and of the folder with its jars. */
    public String provider() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Starts and stops a task when the reported role changes, for libraries that report the same role
   * several times or through several callbacks.
   */
  static final class LeaderTaskSwitch {

    private final LeaderTask task;
    private boolean leader;
    private boolean closed;

    LeaderTaskSwitch(LeaderTask task) {
      this.task = task;
    }

    synchronized boolean isLeader() {
      return leader;
    }

    /**
     * Receives the current role. Has no effect if the role is unchanged, or after {@link #close}.
     */
    synchronized void update(boolean nowLeader) {
      if (nowLeader == leader || closed) {
        return;
      }
      leader = nowLeader;
      if (nowLeader) {
        task.start();
      } else {
        task.stop();
      }
    }

    /** Stops the task if it runs, and ignores all later reports. */
    synchronized void close() {
      update(false);
      closed = true;
    }
  }
}
