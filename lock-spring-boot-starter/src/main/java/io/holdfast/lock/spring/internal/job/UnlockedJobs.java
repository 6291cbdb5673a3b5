package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.internal.method.LockAnnotations;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Applies the conditions of jobs while locks are switched off, so that a standby or a paused job
 * does not begin to run. No bean has a lock interceptor then, so this class wraps the scheduled
 * tasks. Without a condition, the application's scheduler stays untouched. Thread-safe.
 */
public final class UnlockedJobs
    implements BeanPostProcessor, BeanFactoryAware, SchedulingConfigurer {

  private static final Logger LOG = LoggerFactory.getLogger(DistributedJob.class.getName());
  private static final String BEAN_NAME = "holdfastUnlockedJobs";

  private record JobMethod(Class<?> type, Method method) {

    /** Stricter than {@link JobScheduler}, because no interceptor would correct a wrong guess. */
    boolean isCalledBy(Runnable task) {
      String name = task.toString().replaceFirst("\\$\\$SpringCGLIB\\$\\$\\d+", "");
      return name.equals(ClassUtils.getQualifiedMethodName(method))
          || name.equals(ClassUtils.getQualifiedMethodName(method, type));
    }
  }

  private volatile @Nullable ConfigurableBeanFactory beans;
  private final Map<JobMethod, ConditionEvaluator> conditions = new ConcurrentHashMap<>();

  /** The registrars whose schedulers have not been wrapped yet. */
  private final List<ScheduledTaskRegistrar> registrars = new CopyOnWriteArrayList<>();

  /** Adds the bean. An application that injects its own configurer by type must not find it. */
  public static void register(BeanDefinitionRegistry registry) {
    if (!registry.containsBeanDefinition(BEAN_NAME)) {
      RootBeanDefinition definition = new RootBeanDefinition(UnlockedJobs.class);
      definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
      definition.setAutowireCandidate(false);
      registry.registerBeanDefinition(BEAN_NAME, definition);
    }
  }

  @Override
  public void setBeanFactory(BeanFactory factory) {
    beans = (ConfigurableBeanFactory) factory;
  }

  private ConfigurableBeanFactory beans() {
    return Objects.requireNonNull(beans, "set by the container");
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    Class<?> type = ClassUtils.getUserClass(bean);
    if (LockAnnotations.arePresent(type)) {
      for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type)) {
        if (!JobCondition.textOf(method).isEmpty()) {
          BooleanSupplier condition = conditionOf(method);
          conditions
              .computeIfAbsent(
                  new JobMethod(type, method),
                  job -> new ConditionEvaluator(ClassUtils.getQualifiedMethodName(method, type)))
              .setCondition(condition);
          wrapSchedulers();
        }
      }
    }
    return bean;
  }

  private BooleanSupplier conditionOf(Method job) {
    return JobCondition.declaredBy(
        job,
        beans(),
        (problem, fix) ->
            new IllegalStateException(
                "@DistributedJob on %s: %s. %s"
                    .formatted(ClassUtils.getQualifiedMethodName(job), problem, fix)));
  }

  @Override
  public void configureTasks(ScheduledTaskRegistrar tasks) {
    registrars.add(tasks);
    if (conditions.isEmpty()) {
      return;
    }
    // Checks each expression again, because the beans that it reads exist now.
    conditions.forEach((job, evaluator) -> evaluator.setCondition(conditionOf(job.method)));
    wrapSchedulers();
    List<Runnable> scheduled =
        Stream.of(
                tasks.getCronTaskList(),
                tasks.getFixedRateTaskList(),
                tasks.getFixedDelayTaskList())
            .flatMap(List::stream)
            .map(Task::getRunnable)
            .toList();
    for (JobMethod job : conditions.keySet()) {
      if (scheduled.stream().noneMatch(job::isCalledBy)) {
        LOG.warn(
            "Locks are off, and Holdfast finds no scheduled task with the name {}. If that job is"
                + " scheduled, it runs regardless of its condition",
            ClassUtils.getQualifiedMethodName(job.method));
      }
    }
  }

  private synchronized void wrapSchedulers() {
    for (ScheduledTaskRegistrar tasks : registrars) {
      ProxyFactory proxies =
          new ProxyFactory(TaskScheduler.class, (MethodInterceptor) this::schedule);
      proxies.setTarget(
          Objects.requireNonNull(tasks.getScheduler(), "Spring sets a default first"));
      tasks.setTaskScheduler((TaskScheduler) proxies.getProxy(beans().getBeanClassLoader()));
    }
    registrars.clear();
  }

  /** Each method of a scheduler that accepts a task has it as its first parameter. */
  private @Nullable Object schedule(MethodInvocation call) throws Throwable {
    @Nullable Object[] arguments = call.getArguments();
    if (arguments.length > 0 && arguments[0] instanceof Runnable task) {
      arguments[0] = withCondition(task);
    }
    return call.proceed();
  }

  private Runnable withCondition(Runnable task) {
    for (Map.Entry<JobMethod, ConditionEvaluator> job : conditions.entrySet()) {
      if (job.getKey().isCalledBy(task)) {
        ConditionEvaluator condition = job.getValue();
        return new JobTask(task, List::of, /* isNamed= */ false)
            .beside(() -> {
              if (condition.evaluateForCall()) {
                task.run();
              }
            });
      }
    }
    return task;
  }
}
