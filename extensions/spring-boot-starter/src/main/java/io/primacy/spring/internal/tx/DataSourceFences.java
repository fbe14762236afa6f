package io.primacy.spring.internal.tx;

import io.primacy.fence.jdbc.FencedConnection;
import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.annotations.LeaderOnlyScanner;
import io.primacy.spring.internal.config.MemoryStore;
import io.primacy.spring.internal.config.PrimacyProperties;
import io.primacy.spring.internal.config.StoreChoice;
import io.primacy.spring.internal.config.TestNamespace;
import io.primacy.spring.internal.testing.SpringTest;
import io.primacy.spring.internal.testing.TestDoubles;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.TransactionManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * Wraps the data source beans of an application whose {@code @LeaderOnly} methods may be fenced, so
 * that the connections can check the leader's token. Whether they are fenced is known only after
 * the beans exist, so this class wraps when in doubt, and is {@linkplain #switchOff switched off}.
 * This post-processor runs before the post-processors of other libraries, so that its wrapper is
 * closest to the pool.
 */
public final class DataSourceFences
    implements SmartInstantiationAwareBeanPostProcessor, PriorityOrdered {

  private static final Logger LOG = System.getLogger("io.primacy.spring.DataSourceFences");

  public static final String BEAN = "primacyDataSourceFences";

  private static final Pattern LIBRARY_CONFIGURATION =
      Pattern.compile(
          "org\\.springframework\\.(?!samples)|io\\.primacy\\.spring\\.\\w+Configuration");

  private static final Set<String> DATABASE_STORES =
      Set.of("", "postgres", "mysql", MemoryStore.NAME);

  /** What the declared types of the beans say about the fence, from weak to strong. */
  private enum Need {
    NONE,
    IF_AVAILABLE,
    DEMANDED
  }

  /** A data source bean without a proxy. */
  private record Unwrapped(DataSource source, String obstacle) {}

  private final ConfigurableListableBeanFactory beans;
  private final Environment environment;
  private final Supplier<Need> need = SingletonSupplier.of(this::findNeed);
  private final Map<String, Unwrapped> unwrapped = new ConcurrentSkipListMap<>(); // By bean name.
  private volatile boolean isSwitchedOff;

  public DataSourceFences(ConfigurableListableBeanFactory beans, Environment environment) {
    this.beans = beans;
    this.environment = environment;
  }

  /** Returns whether this is a test that gets its own namespace or store, and so has no rival. */
  boolean isIsolatedTest() {
    String store = environment.getProperty("primacy.election.provider", "").strip();
    return beans.containsBean(SpringTest.BEAN)
        && environment.getProperty(TestNamespace.PROPERTY, Boolean.class, /* defaultValue= */ true)
        && DATABASE_STORES.contains(store.isEmpty() ? store : StoreChoice.resolve(store));
  }

  /** Makes the proxies hand out their pools' own connections, because no method is fenced. */
  void switchOff() {
    isSwitchedOff = true;
  }

  /* Runs while beans are being created, so it sees only their declared types. */
  private Need findNeed() {
    if (!PrimacyProperties.isCandidate(environment)) {
      return Need.NONE;
    }
    boolean mayBeFenced = false;
    for (String bean :
        beans.getBeanNamesForType(
            Object.class, /* includeNonSingletons= */ true, /* allowEagerInit= */ false)) {
      Class<?> type = beans.getType(bean, /* allowFactoryBeanInit= */ false);
      if (type == null || TestDoubles.contains(beans, bean)) {
        continue;
      }
      mayBeFenced |= hidesItsClass(bean, type);
      if (!LeaderOnlyScanner.belongsToSpring(type)
          && AnnotationUtils.isCandidateClass(type, LeaderOnly.class)) {
        for (LeaderOnly annotation : LeaderOnlyScanner.methodsOf(type, beans).values()) {
          if (annotation.fenced()) {
            return Need.DEMANDED;
          }
          mayBeFenced |= !annotation.unfenced();
        }
      }
    }
    return mayBeFenced && !isIsolatedTest() ? Need.IF_AVAILABLE : Need.NONE;
  }

  /* A @Bean method of the application that declares a supertype can return annotated methods. */
  private boolean hidesItsClass(String bean, Class<?> type) {
    return (Modifier.isAbstract(type.getModifiers()) || type == Object.class)
        && !DataSource.class.isAssignableFrom(type)
        && !TransactionManager.class.isAssignableFrom(type)
        && beans.containsBeanDefinition(bean)
        && beans.getBeanDefinition(bean) instanceof AnnotatedBeanDefinition definition
        && definition.getFactoryMethodMetadata() != null
        && !LIBRARY_CONFIGURATION.matcher(definition.getMetadata().getClassName()).lookingAt();
  }

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public Object getEarlyBeanReference(Object bean, String name) {
    if (bean instanceof DataSource source) {
      String obstacle = "it is part of a circular reference. Put @Lazy where it is injected";
      unwrapped.put(name, new Unwrapped(source, obstacle));
    }
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (!(bean instanceof DataSource source) || isView(bean) || unwrapped.containsKey(name)) {
      return bean;
    }
    if (need.get() != Need.DEMANDED && DataSources.isOtherDatabase(source)) {
      return bean;
    }
    if (need.get() == Need.NONE) {
      String obstacle =
          "no fenced method was known when it was created. Have the @Bean method of a bean with"
              + " @LeaderOnly methods declare its class";
      unwrapped.put(name, new Unwrapped(source, obstacle));
      return bean;
    }
    try {
      return DataSourceProxy.of(source, () -> !isSwitchedOff);
    } catch (RuntimeException | LinkageError e) {
      LOG.log(Level.DEBUG, "Cannot create a proxy for the data source " + name, e);
      String obstacle =
          "it cannot have a proxy (%s). Declare the bean as a DelegatingDataSource around it"
              .formatted(e.getMessage());
      unwrapped.put(name, new Unwrapped(source, obstacle));
      return bean;
    }
  }

  /**
   * Returns whether a bean only hands out the connections of another data source, which is the one
   * to wrap.
   */
  private static boolean isView(Object bean) {
    return bean instanceof DataSourceProxy.Fenced
        || bean instanceof ScopedObject
        || bean instanceof TransactionAwareDataSourceProxy;
  }

  /**
   * Returns why writes to the fence's database could bypass the fence, and what to do about it.
   *
   * @param source the data source of the default transaction manager
   * @param connection one of its connections
   */
  @SuppressWarnings("ReferenceEquality") // It must be the very same data source.
  Optional<String> obstacle(DataSource source, Connection connection) throws SQLException {
    if (source instanceof ScopedObject) {
      return Optional.of(FencedDatabase.SCOPED_SOURCE);
    }
    boolean isFenced = DataSources.unwrap(connection, FencedConnection.class) != null;
    String url = DataSources.withoutOptions(String.valueOf(connection.getMetaData().getURL()));
    for (Map.Entry<String, Unwrapped> each : unwrapped.entrySet()) {
      DataSource other = each.getValue().source;
      String problem =
          "Primacy cannot wrap the data source '%s', because %s"
              .formatted(each.getKey(), each.getValue().obstacle);
      boolean isBehindDefault = DataSources.unwrap(source, other.getClass()) == other;
      if (isBehindDefault ? !isFenced : DataSources.urlOf(other).equals(Optional.of(url))) {
        return Optional.of(problem);
      }
      if (!isBehindDefault && need.get() == Need.DEMANDED) {
        LOG.log(Level.WARNING, "{0}. Until then, writes through it are not fenced.", problem);
      }
    }
    return isFenced
        ? Optional.empty()
        : Optional.of(
            "Primacy cannot wrap the data source of the transaction manager, because it is not a"
                + " bean of this context, or is hidden behind a wrapper. Declare it as a bean");
  }
}
