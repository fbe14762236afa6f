package io.primacy.spring;

import static io.primacy.testing.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.primacy.election.NotLeadingException;
import io.primacy.election.spi.ElectionProvider;
import io.primacy.election.spi.Environment;
import io.primacy.election.tck.sim.SimulatedStore;
import io.primacy.spring.base.BaseJobs;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import kotlin.coroutines.Continuation;
import kotlinx.coroutines.flow.Flow;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.HotSwappableTargetSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import reactor.core.publisher.ConnectableFlux;
import reactor.core.publisher.Mono;

/** Each method with the annotation is either guarded on a standby, or refused with the reason. */
@Tag("slow")
final class ProxyLimitsTest {

  private final SimulatedStore store = SimulatedStore.in(Environment.system());
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  @AfterEach
  void close() {
    store.releaseRequests();
    context.close();
    store.close();
  }

  private void startStandby(Class<?>... beans) {
    store.holdRequests();
    TestPropertyValues.of("spring.application.name=payments", "primacy.election.node=n1")
        .applyTo(context);
    context.registerBean(
        "store", ElectionProvider.class, () -> store, bean -> bean.setDestroyMethodName(""));
    context.register(beans);
    context.register(PrimacyAutoConfiguration.class);
    context.refresh();
  }

  private static String refusal(Runnable start) {
    String reason = Instance.refusal(start);
    assertThat(reason).contains("@LeaderOnly");
    return reason;
  }

  static class Inherited extends BaseJobs.PackagePrivate {}

  static class Shadowing extends BaseJobs.PackagePrivate {
    void run() {}
  }

  static class Static {
    @LeaderOnly
    static void run() {}

    void other() {}
  }

  static final class FinalClass {
    @LeaderOnly
    void run() {}
  }

  static class Suspending {
    @LeaderOnly
    public Object run(Continuation<Object> continuation) {
      return "";
    }
  }

  static class KotlinFlow {
    @LeaderOnly
    Flow<String> run() {
      return new Flow<>() {};
    }
  }

  static class JdkFlow {
    @LeaderOnly
    java.util.concurrent.Flow.Publisher<String> run() {
      return subscriber -> {};
    }
  }

  static class SpecialFlux {
    @LeaderOnly
    ConnectableFlux<String> run() {
      return Mono.just("").flux().publish();
    }
  }

  static class FencedMono {
    @LeaderOnly(fenced = true)
    Mono<Void> run() {
      return Mono.empty();
    }
  }

  static class AfterConstruction {
    @PostConstruct
    @LeaderOnly
    void run() {
      throw new AssertionError("ran on a standby");
    }
  }

  static class Initialized {
    @PostConstruct
    void run() {}
  }

  static class OverridesCallback extends Initialized {
    @LeaderOnly
    @Override
    void run() {}
  }

  static class BeforeDestruction {
    @PreDestroy
    @LeaderOnly
    void run() {}
  }

  static class Injected {
    @Autowired
    @LeaderOnly
    void run(ElectionProvider store) {}
  }

  static class Initializing implements InitializingBean {
    @LeaderOnly
    @Override
    public void afterPropertiesSet() {}
  }

  static class Disposable implements DisposableBean {
    @LeaderOnly
    @Override
    public void destroy() {}
  }

  static class Closing implements AutoCloseable {
    @LeaderOnly
    @Override
    public void close() {}
  }

  static class Job implements Runnable {
    @LeaderOnly
    @Override
    public void run() {}
  }

  static class InitMethod {
    @Bean(initMethod = "run")
    Job job() {
      return new Job();
    }
  }

  static class Shutdown {
    @LeaderOnly
    public void shutdown() {}
  }

  static class InferredDestroyMethod {
    @Bean
    Shutdown job() {
      return new Shutdown();
    }
  }

  static class LazyInherited {
    @Bean
    @Lazy
    Inherited job() {
      return new Inherited();
    }
  }

  /** A post-processor of a library, which runs before that of Primacy. */
  record Wrapper(UnaryOperator<Object> wrap) implements BeanPostProcessor, PriorityOrdered {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      return bean instanceof Job ? wrap.apply(bean) : bean;
    }

    @Override
    public int getOrder() {
      return 0;
    }
  }

  static class NeedsJob implements BeanPostProcessor, Ordered {
    @Override
    public int getOrder() {
      return 0;
    }
  }

  static class EarlyWithAnotherProxy {
    @Bean
    static Wrapper wrapper() {
      return new Wrapper(job -> new ProxyFactory(job).getProxy());
    }

    @Bean
    static NeedsJob early(Runnable job) {
      return new NeedsJob();
    }
  }

  static class FrozenProxy {
    @Bean
    static Wrapper wrapper() {
      return new Wrapper(job -> {
        ProxyFactory proxy = new ProxyFactory(job);
        proxy.setFrozen(true);
        return proxy.getProxy();
      });
    }
  }

  static class ForeignProxy {
    @Bean
    static Wrapper wrapper() {
      return new Wrapper(job ->
          Proxy.newProxyInstance(
              Job.class.getClassLoader(),
              new Class<?>[] {Runnable.class},
              (proxy, method, values) -> method.invoke(job, values)));
    }
  }

  static class AsyncJob extends Job {
    @Async
    @Override
    public void run() {}
  }

  static class AsyncInInnerProxy {
    @Bean
    static Wrapper wrapper() {
      return new Wrapper(job -> {
        ProxyFactory proxy = new ProxyFactory(job);
        proxy.setProxyTargetClass(true);
        proxy.addAdvisor(new AsyncAnnotationAdvisor());
        proxy.setFrozen(true);
        return proxy.getProxy();
      });
    }
  }

  static class WovenAsync {
    @Bean(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME)
    String aspect() {
      return "as with @EnableAsync(mode = ASPECTJ)";
    }
  }

  static class InCycle {
    @Autowired Partner partner;

    @LeaderOnly
    public void run() {}
  }

  static class Partner {
    @Autowired InCycle job;
  }

  static class LooksItselfUp {
    @Autowired ObjectProvider<LooksItselfUp> self;

    @PostConstruct
    void begin() {
      self.getObject().run();
    }

    @LeaderOnly
    public void run() {}
  }

  static class LazyPartner {
    @Lazy @Autowired InLazyCycle job;
  }

  static class InLazyCycle {
    @Autowired LazyPartner partner;

    @LeaderOnly
    public void run(Runnable work) {
      work.run();
    }
  }

  @Test
  void aCycleWithLazyIsGuarded() {
    startStandby(InLazyCycle.class, LazyPartner.class);
    AtomicInteger runs = new AtomicInteger();
    assertThrows(
        NotLeadingException.class,
        () -> context.getBean(LazyPartner.class).job.run(runs::incrementAndGet));
    assertEquals(0, runs.get());
  }

  static Stream<Arguments> refused() {
    String callback = "Spring calls it directly";
    return Stream.of(
        arguments(List.of(Inherited.class), "Make it protected or public"),
        arguments(List.of(Shadowing.class), "Make it protected or public"),
        arguments(List.of(LazyInherited.class), "Make it protected or public"),
        arguments(List.of(Static.class), "Remove the modifier"),
        arguments(List.of(FinalClass.class), "cannot subclass"),
        arguments(List.of(Suspending.class), "suspend fun"),
        arguments(List.of(KotlinFlow.class), "Mono, Flux"),
        arguments(List.of(JdkFlow.class), "Mono, Flux"),
        arguments(List.of(SpecialFlux.class), "Mono, Flux"),
        arguments(List.of(FencedMono.class), "cannot fence"),
        arguments(List.of(AfterConstruction.class), callback),
        arguments(List.of(OverridesCallback.class), callback),
        arguments(List.of(BeforeDestruction.class), callback),
        arguments(List.of(Injected.class), callback),
        arguments(List.of(Initializing.class), callback),
        arguments(List.of(Disposable.class), callback),
        arguments(List.of(Closing.class), callback),
        arguments(List.of(InitMethod.class), callback),
        arguments(List.of(InferredDestroyMethod.class), callback),
        arguments(List.of(EarlyWithAnotherProxy.class, Job.class), "before the post-processors"),
        arguments(List.of(InCycle.class, Partner.class), "circular reference"),
        arguments(List.of(LooksItselfUp.class), "circular reference"),
        arguments(List.of(FrozenProxy.class, Job.class), "cannot add its check"),
        arguments(List.of(ForeignProxy.class, Job.class), "cannot add its check"),
        arguments(List.of(AsyncInInnerProxy.class, AsyncJob.class), "@Async"),
        arguments(List.of(WovenAsync.class, AsyncJob.class), "@Async"));
  }

  @ParameterizedTest
  @MethodSource
  void refused(List<Class<?>> beans, String reason) {
    assertThat(refusal(() -> startStandby(beans.toArray(Class<?>[]::new)))).contains(reason);
  }

  static class HiddenTypes {
    @Bean
    @Lazy
    Object lazy() {
      return new Inherited();
    }

    @Bean
    @Scope("prototype")
    Object prototype() {
      return new Inherited();
    }

    @Bean
    FactoryBean<Object> product() {
      return new FactoryBean<>() {
        @Override
        public Object getObject() {
          return new Inherited();
        }

        @Override
        public Class<?> getObjectType() {
          return Object.class;
        }
      };
    }
  }

  @Test
  void aBeanWhoseClassIsUnknownAtTheStartIsRefusedWhenItIsCreated() {
    startStandby(HiddenTypes.class);
    for (String bean : List.of("lazy", "prototype", "product")) {
      assertThat(refusal(() -> context.getBean(bean))).contains("Make it protected or public");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBeanInAParentContextWithoutTheStarterIsRefused(boolean isDirectParent) {
    try (var parent = new AnnotationConfigApplicationContext(Job.class);
        var between = new AnnotationConfigApplicationContext()) {
      between.setParent(parent);
      between.refresh();
      context.setParent(isDirectParent ? parent : between);
      assertThat(refusal(() -> startStandby(Unrelated.class))).contains("application context");
    }
  }

  @Test
  void aBeanInAChildContextWithoutTheStarterIsRefused() {
    startStandby(Unrelated.class);
    try (var child = new AnnotationConfigApplicationContext()) {
      child.setParent(context);
      child.register(Job.class);
      assertThat(refusal(child::refresh)).contains("application context");
    }
  }

  static class Unrelated {}

  static class InheritsProtected extends BaseJobs.Protected {}

  abstract static class SamePackage {
    @LeaderOnly
    void inherited(Runnable work) {
      work.run();
    }

    @LeaderOnly
    public void bridged(Runnable work) {
      work.run();
    }

    @LeaderOnly
    void overridden(Runnable work) {}
  }

  /** Public, so that the compiler adds a bridge to the public method of its base class. */
  public static class Subclass extends SamePackage {
    @Override
    void overridden(Runnable work) {
      work.run();
    }
  }

  interface Annotated {
    @LeaderOnly
    void declared(Runnable work);

    @LeaderOnly
    default void byDefault(Runnable work) {
      work.run();
    }
  }

  static class Implementation implements Annotated {
    @Override
    public void declared(Runnable work) {
      work.run();
    }
  }

  static class Generic implements Consumer<Runnable> {
    @LeaderOnly
    @Override
    public void accept(Runnable work) {
      work.run();
    }
  }

  static class Listener implements ApplicationListener<PayloadApplicationEvent<?>> {
    @LeaderOnly
    @Override
    public void onApplicationEvent(PayloadApplicationEvent<?> event) {
      ((Runnable) event.getPayload()).run();
    }
  }

  static class AnnotatedListener {
    @EventListener
    @LeaderOnly
    void on(Runnable work) {
      work.run();
    }
  }

  static class Guarded {
    @Bean
    Consumer<Runnable> generic() {
      return new Generic();
    }

    @Bean
    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    Generic scoped() {
      return new Generic();
    }

    /* As a repository or an HTTP client is. */
    @Bean
    Annotated withoutClass() {
      ProxyFactory proxy = new ProxyFactory();
      proxy.addInterface(Annotated.class);
      proxy.addAdvice(
          (MethodInterceptor)
              call -> {
                ((Runnable) call.getArguments()[0]).run();
                return null;
              });
      return (Annotated) proxy.getProxy();
    }

    /* It reports the class of its target, but is not a proxy. */
    @Bean
    HotSwappableTargetSource targetSource(Subclass target) {
      return new HotSwappableTargetSource(target);
    }

    @Bean(destroyMethod = "")
    Closing neverClosedBySpring() {
      return new Closing();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @SuppressWarnings("unchecked")
  void proxiedMethodsRunOnlyOnTheLeader(boolean proxyTargetClass) throws Exception {
    TestPropertyValues.of("spring.aop.proxy-target-class=" + proxyTargetClass).applyTo(context);
    startStandby(
        InheritsProtected.class,
        Subclass.class,
        Implementation.class,
        Listener.class,
        AnnotatedListener.class,
        Guarded.class);
    AtomicInteger runs = new AtomicInteger();
    Runnable work = runs::incrementAndGet;
    List<Runnable> calls = new ArrayList<>();
    calls.add(() -> BaseJobs.Protected.call(context.getBean(InheritsProtected.class), work));
    calls.add(() -> context.getBean(Subclass.class).inherited(work));
    calls.add(() -> context.getBean(Subclass.class).bridged(work));
    calls.add(() -> context.getBean(Subclass.class).overridden(work));
    for (Annotated bean : context.getBeansOfType(Annotated.class).values()) {
      calls.add(() -> bean.declared(work));
      calls.add(() -> bean.byDefault(work));
    }
    calls.add(() -> context.getBean("generic", Consumer.class).accept(work));
    if (proxyTargetClass) { // Spring cannot put a class proxy in front of a JDK proxy.
      calls.add(() -> context.getBean("scoped", Consumer.class).accept(work));
    }
    Runnable callAll =
        () -> {
          calls.forEach(Runnable::run);
          context.publishEvent(work);
        };

    calls.forEach(call -> assertThrows(NotLeadingException.class, call::run));
    context.publishEvent(work);
    assertEquals(0, runs.get());

    store.releaseRequests();
    await("methods run")
        .ignoreExceptions()
        .untilAsserted(() -> context.getBean(Subclass.class).inherited(() -> {}));
    callAll.run();
    assertEquals(proxyTargetClass ? 12 : 11, runs.get());
  }
}
