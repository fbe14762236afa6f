package io.primacy.election.spi.jdbc;

import io.primacy.election.internal.admin.Durations;
import io.primacy.election.spi.BackendException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Chooses the server that holds the elections when a URL lists several. Accepting writes does not
 * make a server the primary: a replica with default settings and a former primary accept them too.
 * Nodes that chose different ones would each elect a leader.
 */
public final class ServerChoice {

  /**
   * An open connection to a server that accepts writes, and what the server said about itself.
   *
   * @param <C> the class that implements this
   */
  public interface Candidate<C> extends AutoCloseable {

    /** Returns the server's host and port, for messages. Must not contain credentials. */
    String address();

    /**
     * Returns an identifier that is equal for two addresses of one server, and for the members of
     * one synchronous cluster.
     */
    String identity();

    /**
     * Returns whether nodes may be holding elections here: the server has Primacy's tables, and
     * they are not known to be a copy of another server's.
     */
    boolean ownsTables();

    /**
     * Returns whether the other server was promoted in place of this one, which can no longer
     * commit.
     */
    default boolean isReplacedBy(C other) {
      return false;
    }

    @Override
    void close();
  }

  private final String database;
  private final String remedy;
  private final Duration callTimeout;

  /**
   * @param database the product name for messages: "PostgreSQL"
   * @param remedy what to do if several servers could be the primary
   * @param callTimeout the longest wait for other servers once one accepts writes
   */
  public ServerChoice(String database, String remedy, Duration callTimeout) {
    this.database = database;
    this.remedy = remedy;
    this.callTimeout = Durations.capped(callTimeout);
  }

  /**
   * Connects to all servers at once, and closes every connection but the chosen one. A server that
   * fails or does not answer is ignored.
   *
   * @param servers the servers to choose from, at least one
   * @param opener called on several threads; must not write anything, and must use timeouts
   * @throws SQLException if no server is suitable
   * @throws BackendException if several servers could be the primary
   */
  public <C extends Candidate<C>> C open(List<JdbcLogin> servers, JdbcLogin.Opener<C> opener)
      throws SQLException {
    try (ServerSurvey<C> survey = new ServerSurvey<>(servers, opener)) {
      return survey.detach(choose(survey.findWritable(callTimeout)));
    }
  }

  /**
   * Returns the primary among the writable servers, or throws if that is ambiguous. Ignores
   * replaced servers, and prefers those that own Primacy's tables. The identity of the result does
   * not depend on the order of the list.
   */
  <C extends Candidate<C>> C choose(List<C> writable) {
    List<C> current =
        writable.stream().filter(each -> writable.stream().noneMatch(each::isReplacedBy)).toList();
    List<C> owners = current.stream().filter(Candidate::ownsTables).toList();
    List<C> rivals = owners.isEmpty() ? current : owners;
    if (rivals.stream().map(Candidate::identity).distinct().count() == 1) {
      return rivals.getFirst();
    }
    throw BackendException.refused(
        ("%s: the URL of the database lists several servers that accept writes and are not one"
                + " cluster (%s), and %s. Each could elect its own leader, so Primacy uses none. %s")
            .formatted(
                database,
                rivals.stream().map(Candidate::address).sorted().collect(Collectors.joining(", ")),
                owners.isEmpty()
                    ? "none of them has Primacy tables of its own"
                    : "each of them has Primacy tables that could be its own",
                remedy));
  }
}
