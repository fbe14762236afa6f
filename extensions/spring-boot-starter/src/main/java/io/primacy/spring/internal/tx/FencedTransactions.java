package io.primacy.spring.internal.tx;

import static java.util.Objects.requireNonNull;

import io.primacy.election.Contender;
import io.primacy.election.Elections;
import io.primacy.election.EndReason;
import io.primacy.election.Leadership;
import io.primacy.election.NotLeadingException;
import io.primacy.election.internal.admin.Internals;
import io.primacy.election.service.NodeExtension;
import io.primacy.election.spi.jdbc.MysqlDurability;
import io.primacy.fence.jdbc.FenceEntry;
import io.primacy.fence.jdbc.FencedContender;
import io.primacy.fence.jdbc.JdbcFence;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.config.DatabaseMigrations;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.TransactionManagementConfigurer;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Fences {@link LeaderOnly} methods, so that the database rejects a former leader's writes.
 *
 * <p>Before its work begins, a new leader <em>enters</em> the {@link JdbcFence}: it stores its
 * token in the database, and gets a {@link FenceEntry}. Each fenced method then runs in a {@link
 * FenceScope}, which binds that entry to the thread. {@link ManagedTransactions} <em>guards</em>
 * the method's transactions by checking that the token is still the highest, and {@link FenceStop}
 * reports a rejection.
 *
 * <p>A method with {@code fenced = true} is <em>strict</em>: it fails where the fence does not
 * reach. Only in development and tests may its database be one without a fence, such as H2, and
 * then its lease is checked. Any other method just runs unfenced there.
 */
public final class FencedTransactions implements NodeExtension {

  private static final Logger LOG = System.getLogger("io.primacy.spring.FencedTransactions");

  /** For error messages: this feature's name, and what to remove to do without it. */
  private static final FencedDatabase.Feature FEATURE =
      new FencedDatabase.Feature("@LeaderOnly(fenced = true)", "fenced = true");

  private record Warning(Method method, String text) {}

  private final Elections elections;
  private final Set<String> fencedElections;
  private final boolean isOnlyForStrictMethods;
  private final FenceSetup setup;
  private final ManagedTransactions transactions;
  private final Map<String, FenceScope.Fence> enteredFences =
      new ConcurrentHashMap<>(); // By election.
  private final Set<Warning> warned = ConcurrentHashMap.newKeySet();

  private FencedTransactions(
      Elections elections,
      Set<String> fencedElections,
      boolean isOnlyForStrictMethods,
      FenceSetup setup,
      ManagedTransactions transactions) {
    this.elections = elections;
    this.fencedElections = fencedElections;
    this.isOnlyForStrictMethods = isOnlyForStrictMethods;
    this.setup = setup;
    this.transactions = transactions;
  }

  /**
   * Prepares the database of the default transaction manager, and listens to its transactions.
   *
   * @param strict the elections that have methods with {@code fenced = true}
   * @param byDefault the elections that have methods which are fenced where that is possible
   * @return empty if no method is fenced
   * @throws StartupException if the fence is needed, but cannot work
   */
  public static Optional<FencedTransactions> create(
      Elections elections, Set<String> strict, Set<String> byDefault, ListableBeanFactory beans) {
    DataSourceFences fences = beans.getBean(DataSourceFences.class);
    boolean hasTestStore = FencedDatabase.hasTestStore(elections, beans);
    boolean isIsolated = hasTestStore || fences.isIsolatedTest();
    boolean isStrict = !strict.isEmpty();
    Set<String> fenced = new HashSet<>(strict);
    fenced.addAll(isIsolated ? Set.of() : byDefault);
    PlatformTransactionManager manager = fenced.isEmpty() ? null : defaultManager(beans, isStrict);
    DataSource source = manager == null ? null : sourceOf(manager, isStrict);
    if (manager == null || source == null) {
      fences.switchOff();
      return Optional.empty();
    }
    DatabaseMigrations.runIn(beans);
    MysqlDurability durability =
        FencedDatabase.durability(elections, beans.getBean(Environment.class));
    FenceSetup setup = new FenceSetup(source, fences, durability, isStrict, hasTestStore);
    setup.atStartup();
    if (isStrict && setup.hasFence() && FencedDatabase.sourceOf(manager).isEmpty()) {
      throw FencedDatabase.unsupportedManager(FEATURE, manager);
    }
    ManagedTransactions transactions = new ManagedTransactions(manager, setup.source());
    observable(manager).addListener(transactions);
    if (isStrict) {
      refuseOtherManagers(manager, beans);
    }
    return Optional.of(new FencedTransactions(elections, fenced, isIsolated, setup, transactions));
  }

  private static @Nullable PlatformTransactionManager defaultManager(
      ListableBeanFactory beans, boolean isStrict) {
    PlatformTransactionManager unique =
        beans.getBeanProvider(PlatformTransactionManager.class).getIfUnique();
    if (unique != null) {
      return unique;
    }
    TransactionManagementConfigurer configurer =
        beans.getBeanProvider(TransactionManagementConfigurer.class).getIfUnique();
    if (configurer != null
        && configurer.annotationDrivenTransactionManager()
            instanceof PlatformTransactionManager configured) {
      return configured;
    }
    // Spring's exception says whether there is no manager, or several.
    return isStrict ? beans.getBean(PlatformTransactionManager.class) : null;
  }

  private static @Nullable DataSource sourceOf(
      PlatformTransactionManager manager, boolean isStrict) {
    Optional<DataSource> declared =
        FencedDatabase.declaredSourceOf(manager)
            .filter(source -> manager instanceof ConfigurableTransactionManager);
    return isStrict
        ? declared
            .or(() -> FencedDatabase.sourceOf(manager))
            .orElseThrow(() -> FencedDatabase.unsupportedManager(FEATURE, manager))
        : declared.orElse(null);
  }

  @SuppressWarnings("ReferenceEquality") // It must be the very same manager.
  private static void refuseOtherManagers(
      PlatformTransactionManager fenced, ListableBeanFactory beans) {
    beans
        .getBeansOfType(PlatformTransactionManager.class)
        .forEach((bean, manager) -> {
          if (manager != fenced) {
            observable(manager).addListener(new Refusal(bean, manager));
          }
        });
  }

  private static ConfigurableTransactionManager observable(PlatformTransactionManager manager) {
    if (manager instanceof ConfigurableTransactionManager observable) {
      return observable;
    }
    throw FencedDatabase.unsupportedManager(FEATURE, manager);
  }

  /** Enters the fence, which locks out earlier leaders, before the new leader's work begins. */
  @Override
  public Contender wrap(String election, Contender contender) {
    if (!fencedElections.contains(election)) {
      return contender;
    }
    // The name of the fence comes from the store, so it is not known before the first leadership.
    Supplier<Contender> fenced = SingletonSupplier.of(() -> withFence(election, contender));
    return new Contender() {
      // Confined to the callbacks of the election, which never overlap.
      private @Nullable Contender started;

      @Override
      public void granted(Leadership leadership) throws Exception {
        setup.prepare();
        Contender chosen = setup.hasFence() ? fenced.get() : contender;
        started = chosen;
        chosen.granted(leadership);
      }

      @Override
      public void revoked(Leadership leadership, EndReason reason) throws Exception {
        Contender ending = started;
        started = null;
        if (ending != null) {
          ending.revoked(leadership, reason);
        }
      }
    };
  }

  private Contender withFence(String election, Contender contender) {
    JdbcFence fence = setup.fenceOf(elections, election);
    FenceStop rejectionReporter = new FenceStop(elections.election(election), fence);
    Contender entering =
        new FencedContender(
            elections.election(election),
            fence,
            elections::node,
            new FencedContender.Code() {
              @Override
              public void granted(Leadership leadership, FenceEntry entry) throws Exception {
                enteredFences.put(election, new FenceScope.Fence(entry, rejectionReporter));
                contender.granted(((FenceLease) leadership).leadership());
              }

              @Override
              public void revoked(Leadership leadership, EndReason reason) throws Exception {
                contender.revoked(((FenceLease) leadership).leadership(), reason);
              }
            });
    return new Contender() {
      @Override
      public void granted(Leadership leadership) throws Exception {
        entering.granted(new FenceLease(leadership));
      }

      @Override
      public void revoked(Leadership leadership, EndReason reason) throws Exception {
        entering.revoked(new FenceLease(leadership), reason);
      }
    };
  }

  /** Runs a method, guarding its transactions and the one that is already active, if any. */
  public @Nullable Object call(
      Method method, boolean isStrict, Leadership leadership, Callable<@Nullable Object> body)
      throws Exception {
    FenceScope.Fence fence = enteredFences.get(leadership.election());
    if (!isStrict && (fence == null || isOnlyForStrictMethods)) {
      return body.call();
    }
    if (setup.hasFence()
        && !requireNonNull(fence, "No fence was entered.")
            .entry()
            .token()
            .equals(leadership.token())) {
      // The caller belongs to an earlier leadership and did not stop in time, so it is refused
      // before the method runs.
      throw NotLeadingException.before(leadership.election(), leadership.token());
    }
    // A method without parameters finds its own work, and the next leader would find the same work
    // unless it is recorded as done. Any other method's caller repeats a call that ends this late.
    BooleanSupplier isAwaited =
        () -> method.getParameterCount() == 0 && holdsUpHandover(leadership);
    FenceScope scope =
        new FenceScope(leadership, fence, isStrict, isAwaited, text -> warnOnce(method, text));
    transactions.guardEnclosing(scope);
    return scope.call(body);
  }

  private boolean holdsUpHandover(Leadership leadership) {
    return Internals.election(elections, leadership.election())
        .filter(election -> election.holdsUpHandover(leadership.token()))
        .isPresent();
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

  /** Prevents strict methods from writing with a transaction manager that is not guarded. */
  private record Refusal(String bean, PlatformTransactionManager manager)
      implements TransactionExecutionListener {

    @Override
    public void beforeBegin(TransactionExecution transaction) {
      FenceScope scope = FenceScope.current();
      if (scope != null && scope.isStrict() && !transaction.isReadOnly()) {
        throw new IllegalStateException(
            ("%s cannot guard the transactions of %s '%s', because it is not the default transaction"
                    + " manager. Make the transaction read-only, or run it outside the fenced method.")
                .formatted(FEATURE.name(), manager.getClass().getName(), bean));
      }
    }
  }
}
