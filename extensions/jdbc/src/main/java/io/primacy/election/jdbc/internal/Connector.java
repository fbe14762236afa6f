package io.primacy.election.jdbc.internal;

import io.primacy.election.internal.text.Advice;
import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.BlockingBackend;
import io.primacy.election.spi.BlockingBackend.RecordConnection;
import io.primacy.election.spi.StoreRecovery;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Opens the connections of one {@link BlockingBackend}, one at a time, and returns a connection
 * only after its server has passed the {@link ServerHistory} check.
 */
public final class Connector<C extends SqlConnection> implements Callable<RecordConnection> {

  private final Primary<C> primary;
  private final Dialect<C> dialect;
  private final StoreStatus status;
  private final BackendContext context;
  private final ServerHistory history;

  /* All guarded by this. */
  private final Backoff backoff;
  private @Nullable BackendException lastLoginFailure;
  private long nextLoginNanos;

  /**
   * @param status is kept up to date with the database's latest state or error
   */
  public Connector(
      BackendContext context, Primary<C> primary, Dialect<C> dialect, StoreStatus status) {
    this.primary = primary;
    this.dialect = dialect;
    this.status = status;
    this.context = context;
    this.history =
        new ServerHistory(
            primary.title(),
            !context.clientOnly(),
            primary.listedServers(),
            context.settings().get(StoreRecovery.Policy.SETTING),
            Advice.forNamespace(context.namespace()));
    this.backoff = new Backoff(dialect::isWrongLogin);
  }

  /**
   * Creates the recovery for this connector's backend.
   *
   * @param source opens the recovery's own connections. It must not be this connector's instance,
   *     because each {@link Primary} tracks the servers of its latest selection
   */
  public StoreRecovery recovery(Primary<C> source) {
    return new SqlRecovery<>(context, source, dialect, history);
  }

  @Override
  public synchronized RecordConnection call() {
    C connection = open();
    try {
      ServerIdentity self = primary.identify(connection);
      CheckedRecords records =
          new CheckedRecords(
              dialect.records(connection),
              dialect.history(connection),
              self,
              history,
              status,
              context);
      records.checkInitially();
      return records;
    } catch (SQLException e) {
      connection.close();
      throw status.reportFailure(dialect.explain(e));
    } catch (RuntimeException e) {
      connection.close();
      throw status.reportFailure(e);
    }
  }

  private C open() {
    // After a rejected login, fail without contacting the server until the backoff is over.
    BackendException refused = lastLoginFailure;
    if (refused != null && nextLoginNanos - System.nanoTime() > 0) {
      throw refused;
    }
    lastLoginFailure = null;
    status.clearRefusal();
    try {
      return primary.open();
    } catch (SQLException e) {
      BackendException explained = dialect.explain(e);
      if (dialect.isWrongLogin(e)) {
        lastLoginFailure = explained;
        long now = System.nanoTime();
        nextLoginNanos = now + backoff.begin(e, /* mayHaveLease= */ false, now).toNanos();
      }
      throw recordOpenFailure(explained);
    } catch (RuntimeException e) {
      throw recordOpenFailure(e);
    }
  }

  private RuntimeException recordOpenFailure(RuntimeException failure) {
    if (failure instanceof BackendException backendFailure && backendFailure.isRefusal()) {
      status.recordRefusal(backendFailure);
    }
    return status.reportFailure(failure);
  }
}
