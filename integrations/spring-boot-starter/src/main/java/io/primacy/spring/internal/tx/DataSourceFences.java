package io.primacy.spring.internal.tx;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.annotations.LeaderOnlyScanner;
import io.primacy.spring.internal.config.PrimacyProperties;
import io.primacy.spring.internal.testing.TestDoubles;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.util.function.SingletonSupplier;

/**
 * Wraps the data source beans of an application that has {@code @LeaderOnly(fenced = true)}
 * methods, so that the connections can check the leader's token in those methods' transactions.
 * This post-processor runs before the post-processors of other libraries, so that its wrapper is
 * closest to the pool.
 */
public final class DataSourceFences
    implements SmartInstantiationAwareBeanPostProcessor, PriorityOrdered {

  private static final Logger LOG = System.getLogger("io.primacy.spring.DataSourceFences");

  private final Supplier<Boolean> isNeeded;

  /** Why a data source could not be wrapped, by bean name. */
  private final Map<String, String> obstacles = new ConcurrentSkipListMap<>();

  public DataSourceFences(ConfigurableListableBeanFactory beans, Environment environment) {
    isNeeded =
        SingletonSupplier.of(
            () -> PrimacyProperties.isCandidate(environment) && hasFencedMethod(beans));
  }

  /* Runs while beans are being created, so it sees only their declared types. */
  private static boolean hasFencedMethod(ConfigurableListableBeanFactory beans) {
    for (String bean :
        beans.getBeanNamesForType(
            Object.class, /* includeNonSingletons= */ true, /* allowEagerInit= */ false)) {
      Class<?> type = beans.getType(bean, /* allowFactoryBeanInit= */ false);
      if (type != null
          && !LeaderOnlyScanner.belongsToSpring(type)
          && AnnotationUtils.isCandidateClass(type, LeaderOnly.class)
          && !TestDoubles.contains(beans, bean)
          && LeaderOnlyScanner.methodsOf(type, beans).values().stream()
              .anyMatch(LeaderOnly::fenced)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE;
  }

  @Override
  public Object getEarlyBeanReference(Object bean, String name) {
    if (bean instanceof DataSource) {
      obstacles.put(name, "it is part of a circular reference. Put @Lazy where it is injected");
    }
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (!(bean instanceof DataSource source) || isView(bean) || obstacles.containsKey(name)) {
      return bean;
    }
    if (!isNeeded.get()) {
      obstacles.put(
          name,
          "no fenced method was known when it was created. Have the @Bean method of a bean with"
              + " fenced methods declare its class, not an interface");
      return bean;
    }
    try {
      return DataSourceProxy.of(source);
    } catch (RuntimeException | LinkageError e) {
      LOG.log(Level.DEBUG, "Cannot create a proxy for the data source " + name, e);
      obstacles.put(
          name,
          "it cannot have a proxy (%s). Declare the bean as a DelegatingDataSource around it"
              .formatted(e.getMessage()));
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
   * Logs the data sources whose statements the fence cannot see.
   *
   * @param isDefaultWrapped whether the default transaction manager has fenced connections
   */
  void warnOfUnfencedDataSources(boolean isDefaultWrapped) {
    obstacles.forEach((bean, obstacle) -> warn("the data source '" + bean + "'", obstacle));
    if (!isDefaultWrapped && obstacles.isEmpty()) {
      warn(
          "the data source of the transaction manager",
          "it is not a bean of this context, or is hidden behind a wrapper. Declare it as a bean");
    }
  }

  private static void warn(String source, String obstacle) {
    LOG.log(
        Level.WARNING,
        "@LeaderOnly(fenced = true) cannot wrap {0}, because {1}. Until then, only the transactions"
            + " of the default transaction manager are fenced there, and other writes go unnoticed.",
        source,
        obstacle);
  }
}
