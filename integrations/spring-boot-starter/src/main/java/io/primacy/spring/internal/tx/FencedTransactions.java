package io.primacy.spring.internal.tx;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.service.NodeExtension;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.FencedContender;
import io.primacy.fence.jdbc.JdbcFence;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Implements {@code @LeaderOnly(fenced = true)}, so that the database rejects a former leader's
 * transactions.
 *
 * <p>Before its work begins, a new leader <em>enters</em> the {@link JdbcFence}: it stores its
 * token in the database, and gets a {@link FenceEntry}. Each fenced method then runs in a {@link
 * FenceScope}, which binds that entry to the thread. {@link ManagedTransactions} <em>guards</em>
 * the method's transactions by checking that the token is still the highest, and {@link FenceStop}
 * reports a rejection.
 *
 * <p>In development and tests, the database may be one without a fence, such as H2. Only the lease
 * is checked then.
 */
public final class FencedTransactions implements NodeExtension {

  private static final Logger LOG = System.getLogger("io.primacy.spring.FencedTransactions");

  /** For error messages: this feature's name, and what to remove to do without it. */
  private static final FencedDatabase.Feature FEATURE =
      new FencedDatabase.Feature("@LeaderOnly(fenced = true)", "fenced = true");

  private record Warning(Method method, String text) {}

  private final Elections elections;
  private final Set<String> fencedElections;
  private final FencedDatabase database;
  private final ManagedTransactions transactions;
  private final Map<String, FenceScope.Fence> enteredFences =
      new ConcurrentHashMap<>(); // By election.
  private final Set<Warning> warned = ConcurrentHashMap.newKeySet();

  /**
   * Creates the fence's table, and registers a listener with every transaction manager.
   *
   * @param fencedElections the elections with fenced methods
   * @param beans contains the transaction managers; fenced methods use the default one
   * @throws IllegalStateException if the default manager's transactions cannot be guarded
   */
  public FencedTransactions(
      Elections elections, Set<String> fencedElections, ListableBeanFactory beans) {
    this.elections = elections;
    this.fencedElections = fencedElections;
    this.database = FencedDatabase.prepare(FEATURE, elections, beans);
    this.transactions = new ManagedTransactions(database);
    beans.getBeansOfType(PlatformTransactionManager.class).forEach(this::addListenerTo);
    if (database.hasFence()) {
      beans
          .getBean(DataSourceFences.class)
          .warnOfUnfencedDataSources(transactions.hasFencedConnections());
    }
  }

  @SuppressWarnings("ReferenceEquality") // It must be the very same manager.
  private void addListenerTo(String bean, PlatformTransactionManager manager) {
    if (!(manager instanceof ConfigurableTransactionManager observable)) {
      throw FencedDatabase.unsupportedManager(FEATURE, manager);
    }
    observable.addListener(
        manager == database.manager() ? transactions : new Refusal(bean, manager));
  }

  /** Enters the fence, which locks out earlier leaders, before the new leader's work begins. */
  @Override
  public Contender wrap(String election, Contender contender) {
    if (!fencedElections.contains(election) || !database.hasFence()) {
      return contender;
    }
    // The name of the fence comes from the store, so it is not known before the first leadership.
    Supplier<Contender> lazy = SingletonSupplier.of(() -> withFence(election, contender));
    return new Contender() {
      @Override
      public void granted(Leadership leadership) throws Exception {
        lazy.get().granted(leadership);
      }

      @Override
      public void revoked(Leadership leadership, EndReason reason) throws Exception {
        lazy.get().revoked(leadership, reason);
      }
    };
  }

  private Contender withFence(String election, Contender contender) {
    JdbcFence fence =
        JdbcFence.of(database.source(), elections.originalNamespace() + "/" + election)
            .withDurability(database.durability());
    FenceStop rejectionReporter = new FenceStop(elections.election(election), fence);
    return new FencedContender(
        elections.election(election),
        fence,
        elections::node,
        new FencedContender.Code() {
          @Override
          public void granted(Leadership leadership, FenceEntry entry) throws Exception {
            enteredFences.put(election, new FenceScope.Fence(entry, rejectionReporter));
            contender.granted(leadership);
          }

          @Override
          public void revoked(Leadership leadership, EndReason reason) throws Exception {
            contender.revoked(leadership, reason);
          }
        });
  }

  /** Runs a method, guarding its transactions and the one that is already active, if any. */
  public @Nullable Object call(
      Method method, Leadership leadership, Callable<@Nullable Object> body) throws Exception {
    FenceScope.Fence fence = enteredFences.get(leadership.election());
    if (database.hasFence()
        && !requireNonNull(fence, "No fence was entered.")
            .entry()
            .token()
            .equals(leadership.token())) {
      // The caller belongs to an earlier leadership and did not stop in time, so it is refused
      // before the method runs.
      throw NotLeadingException.before(leadership.election(), leadership.token());
    }
    FenceScope scope = new FenceScope(leadership, fence, text -> warnOnce(method, text));
    transactions.guardEnclosing(scope);
    return scope.call(body);
  }

  private void warnOnce(Method method, String text) {
    if (warned.add(new Warning(method, text))) {
      LOG.log(
          Level.WARNING,
          "{0} has @LeaderOnly(fenced = true), but {1}",
          ClassUtils.getQualifiedMethodName(method),
          text);
    }
  }

  /** Prevents fenced methods from writing with a transaction manager that is not guarded. */
  private record Refusal(String bean, PlatformTransactionManager manager)
      implements TransactionExecutionListener {

    @Override
    public void beforeBegin(TransactionExecution transaction) {
      if (FenceScope.current() != null && !transaction.isReadOnly()) {
        throw new IllegalStateException(
            ("%s cannot guard the transactions of %s '%s', because it is not the default transaction"
                    + " manager. Make the transaction read-only, or run it outside the fenced method.")
                .formatted(FEATURE.name(), manager.getClass().getName(), bean));
      }
    }
  }
}
