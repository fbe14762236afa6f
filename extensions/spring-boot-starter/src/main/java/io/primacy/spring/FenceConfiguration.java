package io.primacy.spring;

import io.primacy.fence.jdbc.FencedDataSource;
import io.primacy.spring.internal.tx.DataSourceFences;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.ConnectionHolder;

/** Defines the beans for the fence of {@link LeaderOnly} methods. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass({FencedDataSource.class, ConnectionHolder.class})
class FenceConfiguration {

  @Bean(DataSourceFences.BEAN)
  static DataSourceFences primacyDataSourceFences(
      ConfigurableListableBeanFactory beans, Environment environment) {
    return new DataSourceFences(beans, environment);
  }
}
