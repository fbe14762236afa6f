package io.primacy.spring.internal.testing;

import java.util.List;
import java.util.Map;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Marks an application that Spring's test framework has started. Only there may an in-memory store
 * replace a real one: in production, every instance would lead.
 */
public final class SpringTest implements ContextCustomizer {

  /**
   * The bean name. Other code looks the bean up by name, because this class cannot be loaded in
   * production.
   */
  public static final String BEAN = "primacySpringTest";

  /** The default application name. Only outside tests is a name required. */
  private static final Map<String, Object> NAME = Map.of("spring.application.name", "test");

  /** Spring's test framework finds this factory in spring.factories. Nothing else calls it. */
  static final class Factory implements ContextCustomizerFactory {

    @Override
    public ContextCustomizer createContextCustomizer(
        Class<?> test, List<ContextConfigurationAttributes> configuration) {
      return new SpringTest();
    }
  }

  @Override
  public void customizeContext(
      ConfigurableApplicationContext application, MergedContextConfiguration configuration) {
    application.getBeanFactory().registerSingleton(BEAN, this);
    TestDoubles.trackIn(application.getBeanFactory());
    // A test's application.properties often hides the application's, and with it the name.
    application.getEnvironment().getPropertySources().addLast(new MapPropertySource(BEAN, NAME));
  }

  /* Tests with equal customizers share an application context. */
  @Override
  public boolean equals(Object other) {
    return other instanceof SpringTest;
  }

  @Override
  public int hashCode() {
    return SpringTest.class.hashCode();
  }
}
