package io.primacy.spring.internal.methods;

import static java.util.Objects.requireNonNull;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.Proxies;
import io.primacy.spring.internal.StartupException;
import io.primacy.spring.internal.annotations.LeaderOnlyAnnotations;
import io.primacy.spring.internal.annotations.LeaderOnlyMethod;
import io.primacy.spring.internal.annotations.LeaderOnlyScanner;
import io.primacy.spring.internal.annotations.MessageListeners;
import io.primacy.spring.internal.annotations.SelfCalls;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.util.ClassUtils;

/**
 * Proxies each bean that uses {@link LeaderOnly}, so that its calls pass through {@link
 * LeaderOnlyInterceptor}. Such a bean is <em>guarded</em>. An unguarded method would silently run
 * on every instance, so the startup fails if a bean cannot be guarded.
 */
public final class LeaderOnlyProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
    implements ApplicationListener<ContextRefreshedEvent> {

  private static final long serialVersionUID = 1L;
  private static final Logger LOG = System.getLogger("io.primacy.spring.LeaderOnlyProcessor");

  /*
   * The original classes of the beans being created, because another post-processor may wrap them.
   */
  private final transient Map<Creation, Class<?>> originalClasses = new ConcurrentHashMap<>();

  /* The names of the guarded beans, because another post-processor may wrap the proxy, too. */
  private final transient Set<String> guardedBeans = ConcurrentHashMap.newKeySet();

  /* Saves reading a class file again for each instance of a prototype bean. */
  private final transient Set<Class<?>> checkedForSelfCalls = ConcurrentHashMap.newKeySet();

  private final transient ObjectProvider<? extends LeaderCalls> callsProvider;
  private final transient TaskOwners owners;
  private transient @Nullable ConfigurableListableBeanFactory beans;

  private record Creation(Thread thread, String bean) {}

  public LeaderOnlyProcessor(
      ObjectProvider<? extends LeaderCalls> callsProvider,
      TaskOwners owners,
      boolean proxyTargetClass) {
    this.owners = owners;
    setProxyTargetClass(proxyTargetClass);
    // Run outside @Transactional, so that the transaction ends before the method counts as
    // finished.
    setBeforeExistingAdvisors(true);
    // Run before the @Async post-processor, so that the check happens on the thread that runs the
    // method.
    setOrder(Ordered.LOWEST_PRECEDENCE - 1);
    this.callsProvider = callsProvider;
  }

  @Override
  public void setBeanFactory(BeanFactory factory) {
    super.setBeanFactory(factory);
    beans = (ConfigurableListableBeanFactory) factory;
    advisor =
        new DefaultPointcutAdvisor(
            LeaderOnlyAnnotations.pointcut(), new LeaderOnlyInterceptor(callsProvider, beans));
  }

  /*
   * Rejects circular references to a guarded bean. Spring detects only some of them, and may then
   * recreate the beans while the scheduled tasks of the discarded instances keep running. Returning
   * the proxy here would not help, because the scheduler and message listeners would then get the
   * bare bean.
   */
  @Override
  public Object getEarlyBeanReference(Object bean, String name) {
    if (!(bean instanceof ScopedObject) && isEligible(Proxies.targetClass(bean))) {
      throw new StartupException(
          "@LeaderOnly has no effect on calls through a circular reference to bean '"
              + name
              + "': it is injected or looked up before Spring has finished creating it. Put @Lazy on"
              + " the field or parameter that receives it, or remove the cycle.");
    }
    return bean;
  }

  /*
   * Checks the bean before its init methods run, because those must not run if they are annotated.
   */
  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    Class<?> type = Proxies.targetClass(bean);
    if (isEligible(type)) {
      requireGuardable(name, type);
      originalClasses.put(new Creation(Thread.currentThread(), name), type);
    }
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    Class<?> original = originalClasses.remove(new Creation(Thread.currentThread(), name));
    Class<?> type = original != null ? original : Proxies.targetClass(bean);
    if (bean instanceof ScopedObject || !(isEligible(type) || isEligible(bean.getClass()))) {
      return super.postProcessAfterInitialization(bean, name);
    }
    if (original == null) {
      // Spring skips postProcessBeforeInitialization for a FactoryBean's product.
      requireGuardable(name, type);
    }
    Object proxy = proxy(bean, name, type);
    if (!(proxy instanceof Advised advised) || !LeaderOnlyInterceptor.isGuarded(proxy)) {
      throw new StartupException(
          "@LeaderOnly has no effect in bean '"
              + name
              + "': Primacy cannot add its check to "
              + bean.getClass().getName()
              + ", which is a frozen proxy, a wrapper from another library, or excluded from"
              + " proxying. Move the method to another bean.");
    }
    Proxies.moveAsyncFirst(advised);
    methodsOf(type).keySet().forEach(method -> requireIntercepted(method, type, proxy));
    guardedBeans.add(name);
    owners.expect(name, methodsOf(type));
    return proxy;
  }

  private Object proxy(Object bean, String name, Class<?> type) {
    try {
      return super.postProcessAfterInitialization(bean, name);
    } catch (AopConfigException e) {
      throw new StartupException(
          "@LeaderOnly needs a proxy for bean '"
              + name
              + "', but Spring cannot subclass "
              + type.getName()
              + ". The class must not be final, sealed or a record, and needs a constructor that"
              + " is not private.",
          e);
    }
  }

  private void requireGuardable(String name, Class<?> type) {
    ConfigurableListableBeanFactory factory = requireNonNull(beans);
    // The definition of a FactoryBean does not describe its product.
    AbstractBeanDefinition definition =
        factory.containsBeanDefinition(name)
                && (FactoryBean.class.isAssignableFrom(type) || !factory.isFactoryBean(name))
                && factory.getMergedBeanDefinition(name) instanceof AbstractBeanDefinition merged
            ? merged
            : null;
    Class<?> bean = ClassUtils.getUserClass(type);
    methodsOf(type)
        .forEach((method, annotation) ->
            ProxyLimits.refusal(bean, definition, method, annotation)
                .or(() -> MessageListeners.refusal(bean, method, factory))
                .ifPresent(LeaderOnlyProcessor::refuse));
    if (!checkedForSelfCalls.contains(bean)) {
      Set<Method> guarded = methodsOf(type).keySet();
      SelfCalls.refusal(bean, guarded, method -> ProxyLimits.isCallback(bean, definition, method))
          .ifPresent(LeaderOnlyProcessor::refuse);
      checkedForSelfCalls.add(bean);
    }
  }

  private static void refuse(String reason) {
    throw new StartupException(reason);
  }

  /* Makes the checks that need the finished proxy. */
  private void requireIntercepted(Method method, Class<?> type, Object proxy) {
    if (AopUtils.isCglibProxy(proxy) && !ProxyLimits.isVisible(method, proxy.getClass())) {
      throw new StartupException(ProxyLimits.notVisibleMessage(method, type));
    }
    boolean async =
        AnnotatedElementUtils.hasAnnotation(method, Async.class)
            || AnnotatedElementUtils.hasAnnotation(type, Async.class);
    if (async
        && (Proxies.hasInnerAsync(proxy)
            || requireNonNull(beans)
                .containsBean(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME))) {
      throw new StartupException(
          "@LeaderOnly cannot guard "
              + method
              + ": @Async is woven in by AspectJ or applied by an inner proxy, so the work would"
              + " move to another thread after the check. Let the @Async method call a @LeaderOnly"
              + " method of another bean.");
    }
  }

  /**
   * Finds all methods with the annotation, including those of beans that do not exist yet.
   *
   * @throws StartupException if one of them would run unguarded
   */
  public List<LeaderOnlyMethod> find() {
    ConfigurableListableBeanFactory factory = requireNonNull(beans);
    List<LeaderOnlyMethod> found = LeaderOnlyScanner.find(factory);
    for (LeaderOnlyMethod each : found) {
      String bean = each.bean();
      Class<?> type = requireNonNull(AutoProxyUtils.determineTargetClass(factory, bean));
      if (!factory.containsSingleton(bean)) {
        requireGuardable(bean, type);
      } else if (!LeaderOnlyInterceptor.isGuarded(factory.getBean(bean))
          && !guardedBeans.contains(bean)) {
        throw new StartupException(
            "@LeaderOnly has no effect in bean '"
                + bean
                + "', because Spring created it before the post-processors. Move the method to"
                + " another bean.");
      }
      if (LeaderOnlyAnnotations.isScheduled(each.method())
          && factory.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class).length == 0) {
        LOG.log(
            Level.WARNING,
            "@Scheduled has no effect on {0}. Add @EnableScheduling to the application.",
            each.method());
      }
    }
    BeanFactory ancestor = factory.getParentBeanFactory();
    while (ancestor instanceof ConfigurableListableBeanFactory parent) {
      requireStarterIn(parent);
      ancestor = parent.getParentBeanFactory();
    }
    return found;
  }

  /* Checks the child contexts, whose events Spring also passes to this context. */
  @Override
  public void onApplicationEvent(ContextRefreshedEvent event) {
    if (event.getApplicationContext().getAutowireCapableBeanFactory()
        instanceof ConfigurableListableBeanFactory factory) {
      requireStarterIn(factory);
    }
  }

  /**
   * Fails if a context without the starter has unguarded {@link LeaderOnly} beans. A post-processor
   * sees only the beans of its own context.
   */
  private static void requireStarterIn(ConfigurableListableBeanFactory factory) {
    if (factory.getBeanNamesForType(
                LeaderOnlyProcessor.class,
                /* includeNonSingletons= */ false,
                /* allowEagerInit= */ false)
            .length
        > 0) {
      return;
    }
    for (LeaderOnlyMethod each : LeaderOnlyScanner.find(factory)) {
      if (factory.containsSingleton(each.bean())
          && !LeaderOnlyInterceptor.isGuarded(factory.getBean(each.bean()))) {
        throw new StartupException(
            "@LeaderOnly has no effect in bean '"
                + each.bean()
                + "', because it is in a parent or child of the application context that has"
                + " Primacy. Move the bean to that context.");
      }
    }
  }

  private Map<Method, LeaderOnly> methodsOf(Class<?> type) {
    return LeaderOnlyScanner.methodsOf(type, requireNonNull(beans));
  }
}
