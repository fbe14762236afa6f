package io.primacy.spring.internal.testing;

import io.primacy.spring.LeaderOnly;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Recognizes the beans that a test has replaced, for example with {@code @MockitoBean} or
 * {@code @TestBean}. Spring registers these as finished objects and puts no proxy around them, so
 * {@link LeaderOnly} does not apply to them, just as {@code @Transactional} does not.
 */
public final class TestDoubles {

  private static final String BEAN = "primacyTestDoubles";

  private final Set<String> created = ConcurrentHashMap.newKeySet();

  private TestDoubles() {}

  /**
   * Starts to record the beans that Spring creates. Called only in tests, before any bean is
   * created.
   */
  static void trackIn(ConfigurableListableBeanFactory beans) {
    TestDoubles doubles = new TestDoubles();
    beans.registerSingleton(BEAN, doubles);
    beans.addBeanPostProcessor(
        new BeanPostProcessor() {
          @Override
          public Object postProcessBeforeInitialization(Object bean, String name) {
            doubles.created.add(name);
            return bean;
          }
        });
  }

  /** Returns whether this is a test, and the bean exists although Spring has not created it. */
  public static boolean contains(ConfigurableListableBeanFactory beans, String bean) {
    return beans.getSingleton(BEAN) instanceof TestDoubles doubles
        && beans.containsSingleton(bean)
        && !doubles.created.contains(bean);
  }
}
