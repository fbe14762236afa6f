package io.primacy.spring.internal.methods;

import io.primacy.spring.LeaderOnly;
import io.primacy.spring.internal.Proxies;
import io.primacy.spring.internal.annotations.LeaderOnlyAnnotations;
import io.primacy.spring.internal.annotations.LeaderOnlyMethod;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.Task;

/**
 * Maps Spring's scheduled tasks to their owners, the {@link LeaderOnly} (or <em>guarded</em>)
 * methods that they call, so that Primacy can take over their scheduling.
 *
 * <p>A task does not expose its bean, so this class notes which tasks appear while a bean passes
 * from {@link LeaderOnlyProcessor} to this post-processor. Being an unordered {@link
 * MergedBeanDefinitionPostProcessor}, it runs after the post-processor for {@code @Scheduled}.
 */
public final class TaskOwners
    implements MergedBeanDefinitionPostProcessor, DestructionAwareBeanPostProcessor {

  private static final Logger LOG = System.getLogger("io.primacy.spring.TaskOwners");

  /* The guarded bean that this thread is creating. */
  private static final ThreadLocal<@Nullable Creation> CREATION = new ThreadLocal<>();

  private record Creation(String bean, List<LeaderOnlyMethod> methods, Set<Runnable> earlierTasks) {

    Optional<LeaderOnlyMethod> ownerOf(Runnable task) {
      return methods.stream()
          .filter(found -> task.toString().endsWith("." + found.method().getName()))
          .findFirst();
    }
  }

  private final ConfigurableListableBeanFactory beans;
  private final Map<Runnable, LeaderOnlyMethod> owners =
      Collections.synchronizedMap(new WeakHashMap<>());

  /* The proxy of each guarded bean with tasks, keyed by its target. */
  private final Map<Object, Object> proxies = Collections.synchronizedMap(new IdentityHashMap<>());

  public TaskOwners(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  /** Notes a bean's guarded methods just before Spring schedules them. */
  void expect(String bean, Map<Method, LeaderOnly> guarded) {
    List<LeaderOnlyMethod> scheduled =
        guarded.entrySet().stream()
            .filter(each -> LeaderOnlyAnnotations.isScheduled(each.getKey()))
            .map(each -> new LeaderOnlyMethod(bean, each.getKey(), each.getValue()))
            .toList();
    if (!scheduled.isEmpty()) {
      CREATION.set(new Creation(bean, scheduled, knownTasks()));
    }
  }

  @Override
  public void postProcessMergedBeanDefinition(
      RootBeanDefinition definition, Class<?> type, String name) {}

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    Creation creation = CREATION.get();
    if (creation != null && creation.bean().equals(name)) {
      CREATION.remove();
      proxies.put(Proxies.targetBean(bean), bean);
      for (Runnable task : knownTasks()) {
        if (!creation.earlierTasks().contains(task)) {
          creation.ownerOf(task).ifPresent(method -> owners.putIfAbsent(task, method));
        }
      }
    }
    LeaderOnlyInterceptor.completeProxy(bean); // The proxy has its @Async advice only now.
    return bean;
  }

  /*
   * Returns the tasks that Spring knows. Until it starts scheduling, these all come from
   * annotations.
   */
  private Set<Runnable> knownTasks() {
    return schedulingProcessors()
        .flatMap(processor -> processor.getScheduledTasks().stream())
        .map(task -> task.getTask().getRunnable())
        .collect(Collectors.toSet());
  }

  /* Looks the post-processor up by type, because Spring 7 renamed its bean. */
  private Stream<ScheduledAnnotationBeanPostProcessor> schedulingProcessors() {
    return Arrays.stream(
            beans.getBeanNamesForType(
                ScheduledAnnotationBeanPostProcessor.class,
                /* includeNonSingletons= */ false,
                /* allowEagerInit= */ false))
        .map(beans::getSingleton)
        .filter(ScheduledAnnotationBeanPostProcessor.class::isInstance)
        .map(ScheduledAnnotationBeanPostProcessor.class::cast);
  }

  @Override
  public boolean requiresDestruction(Object bean) {
    return proxies.containsKey(bean);
  }

  /*
   * Spring 6 registers tasks under the proxy, but looks them up under its target. Without this, a
   * refreshed bean's tasks would keep running, and its successor's would become a second job.
   */
  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    Object proxy = proxies.remove(bean);
    if (proxy != null) {
      schedulingProcessors()
          .forEach(processor -> processor.postProcessBeforeDestruction(proxy, name));
    }
  }

  public boolean isSchedulingEnabled() {
    return schedulingProcessors().findAny().isPresent();
  }

  public boolean hasTask(LeaderOnlyMethod method) {
    return owners.containsValue(method);
  }

  public boolean isEmpty() {
    return owners.isEmpty();
  }

  /**
   * Returns the guarded method that a task calls. Also searches the bean that is being created,
   * because Spring schedules a lazy bean's tasks before this post-processor runs.
   */
  public Optional<LeaderOnlyMethod> of(Runnable task) {
    Creation creation = CREATION.get();
    return Optional.ofNullable(owners.get(task))
        .or(() -> creation == null ? Optional.empty() : creation.ownerOf(task));
  }

  /**
   * Recognizes programmatically added tasks by the class and method in their {@code toString}. If
   * several beans have that method, the tasks are assumed to be in the beans' creation order.
   */
  public void addTasksOfConfigurers(List<? extends Task> tasks, List<LeaderOnlyMethod> guarded) {
    Set<Runnable> annotated = knownTasks();
    List<String> created = List.of(beans.getSingletonNames());
    tasks.stream()
        .map(Task::getRunnable)
        .filter(task -> !annotated.contains(task))
        .collect(Collectors.groupingBy(TaskOwners::withoutProxySuffix))
        .forEach((taskName, sameTasks) -> {
          List<LeaderOnlyMethod> methods =
              guarded.stream()
                  .filter(
                      found -> created.contains(found.bean()) && matchesTaskName(found, taskName))
                  .sorted(Comparator.comparingInt(found -> created.indexOf(found.bean())))
                  .toList();
          if (!methods.isEmpty() && checkAllBeansGuarded(methods)) {
            int tasksPerMethod = sameTasks.size() / methods.size();
            for (int i = 0; i < tasksPerMethod * methods.size(); i++) {
              owners.put(sameTasks.get(i), methods.get(i / tasksPerMethod));
            }
          }
        });
  }

  /**
   * Returns a task's name, with {@code Reports$$SpringCGLIB$$0.run} reduced to {@code Reports.run}.
   */
  private static String withoutProxySuffix(Runnable task) {
    return task.toString().replaceFirst("\\$\\$[^.]*(?=[.][^.]*$)", "");
  }

  private boolean matchesTaskName(LeaderOnlyMethod found, String taskName) {
    return found.method().getParameterCount() == 0
        && declaringType(found)
            .filter(type -> taskName.equals(type.getName() + "." + found.method().getName()))
            .isPresent();
  }

  /** Returns the type whose method Spring calls. For a JDK proxy, this is an interface. */
  private Optional<Class<?>> declaringType(LeaderOnlyMethod found) {
    try {
      return Optional.of(
          AopUtils.selectInvocableMethod(found.method(), beans.getBean(found.bean()).getClass())
              .getDeclaringClass());
    } catch (IllegalStateException _) {
      return Optional.empty(); // Spring cannot call it either.
    }
  }

  /**
   * Returns whether every bean with this method is guarded, so that a task's name proves that it
   * calls a {@link LeaderOnly} method. Warns if not.
   */
  private boolean checkAllBeansGuarded(List<LeaderOnlyMethod> methods) {
    Class<?> type = declaringType(methods.get(0)).orElseThrow();
    boolean guardsAllBeans =
        !type.isInterface()
            && AnnotatedElementUtils.hasAnnotation(methods.get(0).method(), LeaderOnly.class);
    if (guardsAllBeans || beans.getBeanNamesForType(type).length == methods.size()) {
      return true;
    }
    LOG.log(
        Level.WARNING,
        "{0} keeps Spring's schedule, which restarts with each instance: other beans have"
            + " the same method without @LeaderOnly. Schedule it with @Scheduled.",
        methods.get(0).method());
    return false;
  }
}
