package io.primacy.spring;

import io.primacy.election.Elections;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.config.PrimacyProperties;
import io.primacy.spring.internal.locks.LateCommitChecks;
import io.primacy.spring.internal.locks.PrimacyLockRegistry;
import io.primacy.spring.internal.tx.FencedDatabase;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.util.ClassUtils;

/**
 * Defines the beans for locks. An application that uses no locks is affected only by {@link
 * LateCommitChecks}, which is added to its transaction managers.
 */
@Configuration(proxyBeanMethods = false)
class LocksConfiguration {

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(ConnectionHolder.class)
  static class GuardConfiguration {

    @Bean
    @Lazy // Creating this bean creates a table.
    LockGuard primacyLockGuard(Elections elections, ListableBeanFactory beans) {
      return new LockGuard(FencedDatabase.prepare(LockGuard.FEATURE, elections, beans));
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(TransactionExecutionListener.class)
  static class CommitChecksConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static BeanPostProcessor primacyCommitChecks() {
      return new BeanPostProcessor() {
        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
          LateCommitChecks.addTo(bean);
          return bean;
        }
      };
    }
  }

  /**
   * Provides a Spring Integration lock registry. It is opt-in, because its locks do not exclude
   * instances that use a different registry.
   */
  @Configuration(proxyBeanMethods = false)
  @Conditional(RegistryIsWanted.class)
  static class RegistryConfiguration {

    @Bean
    LockRegistry<DistributedLock> primacyLockRegistry(Elections elections) {
      return new PrimacyLockRegistry(elections.locks(PrimacyLockRegistry.LOCK_SET_NAME));
    }
  }

  static final class RegistryIsWanted implements Condition {

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      boolean isWanted = PrimacyProperties.wantsLockRegistry(context.getEnvironment());
      String type = "org.springframework.integration.support.locks.LockRegistry";
      if (isWanted && !ClassUtils.isPresent(type, context.getClassLoader())) {
        throw new StartupException(
            PrimacyProperties.LOCK_REGISTRY
                + " = true needs Spring Integration. Add the dependency"
                + " org.springframework.integration:spring-integration-core.");
      }
      return isWanted;
    }
  }
}
