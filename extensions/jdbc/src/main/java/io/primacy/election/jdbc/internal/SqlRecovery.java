package io.primacy.election.jdbc.internal;

import io.primacy.election.spi.BackendContext;
import io.primacy.election.spi.BackendException;
import io.primacy.election.spi.StoreRecovery;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Recovers an SQL store. While a recovery is under way, the ordinary connection is refused, so the
 * recovery uses its own thread and connection for that time.
 */
final class SqlRecovery<C extends SqlConnection> implements StoreRecovery {

  private final BackendContext context;
  private final Primary<C> primary;
  private final Dialect<C> dialect;
  private final ServerHistory history;
  private @Nullable Worker worker; // Guarded by this.

  SqlRecovery(
      BackendContext context, Primary<C> primary, Dialect<C> dialect, ServerHistory history) {
    this.context = context;
    this.primary = primary;
    this.dialect = dialect;
    this.history = history;
  }

  @Override
  public Policy policy() {
    return history.policy();
  }

  @Override
  public boolean isNeeded() {
    return history.needsRecovery();
  }

  @Override
  public void whenNeeded(Runnable action) {
    history.whenRecoveryIsNeeded(action);
  }

  @Override
  public synchronized CompletionStage<Inspection> inspect() {
    if (worker == null) {
      try {
        worker = new Worker();
        // Thrown on the node's event loop, this error would end all its elections.
      } catch (OutOfMemoryError noThread) {
        return CompletableFuture.failedFuture(
            new BackendException(
                "This process cannot create a thread. Check its limits.", noThread));
      }
    }
    return worker.submit(worker::inspect);
  }

  @Override
  public synchronized void release() {
    if (worker != null) {
      worker.close();
      worker = null;
    }
  }

  private final class Worker implements SqlExecutor {

    private final ThreadFactory daemons =
        task -> {
          Thread thread = new Thread(task, "store-recovery-" + context.node());
          thread.setDaemon(true);
          return thread;
        };
    private final ExecutorService thread = Executors.newSingleThreadExecutor(daemons);
    private final OtherServers others =
        new OtherServers(
            primary::loginsByAddress,
            primary::readIdentity,
            task -> daemons.newThread(task).start(),
            context.callTimeout());
    private volatile @Nullable C connection;
    private @Nullable Inspector inspector;

    Worker() {
      thread.execute(() -> {}); // Starts the thread, so that no later call has to.
    }

    /* Even an Error fails the returned stage, so that the node reports it. */
    @Override
    public <T> CompletionStage<T> submit(Call<T> call) {
      return CompletableFuture.supplyAsync(
          () -> {
            try {
              return call.execute();
            } catch (SQLException e) {
              disconnect();
              throw dialect.explain(e);
            } catch (RuntimeException e) {
              disconnect();
              throw e;
            }
          },
          thread);
    }

    Inspection inspect() throws SQLException {
      if (inspector != null && inspector.isOutsideCluster()) {
        disconnect(); // The member may have rejoined, or its cluster may have a primary again.
      }
      if (inspector == null) {
        C opened = primary.open();
        connection = opened;
        inspector =
            new Inspector(
                dialect.history(opened), primary.identify(opened), history, primary, others, this);
      }
      Inspection inspection = inspector.inspect();
      if (!inspection.findings().servers().writable().isEmpty()) {
        disconnect(); // The next server selection may choose the other server.
      }
      return inspection;
    }

    private void disconnect() {
      inspector = null;
      closeConnection();
    }

    private void closeConnection() {
      C open = connection;
      if (open != null) {
        open.close();
      }
    }

    void close() {
      thread.execute(this::disconnect);
      thread.shutdown();
    }
  }
}
