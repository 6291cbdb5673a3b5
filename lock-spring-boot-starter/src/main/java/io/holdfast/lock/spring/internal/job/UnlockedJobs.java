package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.internal.method.LockAnnotations;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Applies the conditions of jobs while locks are switched off, so that a standby or a paused job
 * does not begin to run. No bean has a lock interceptor then, so this class wraps the scheduled
 * tasks. Without a condition, the application's scheduler stays untouched. Thread-safe.
 */
public final class UnlockedJobs implements BeanPostProcessor, SchedulingConfigurer {

  private static final String BEAN_NAME = "holdfastUnlockedJobs";

  private record JobMethod(Class<?> type, Method method) {}

  private final ConfigurableBeanFactory beans;
  private final Map<JobMethod, BooleanSupplier> conditions = new ConcurrentHashMap<>();

  /** The registrars whose schedulers have not been wrapped yet. */
  private final List<ScheduledTaskRegistrar> registrars = new CopyOnWriteArrayList<>();

  private UnlockedJobs(ConfigurableBeanFactory beans) {
    this.beans = beans;
  }

  /** Adds an instance to a context that has not created its post-processors yet. */
  public static void register(ConfigurableBeanFactory beans) {
    if (!beans.containsSingleton(BEAN_NAME)) {
      beans.registerSingleton(BEAN_NAME, new UnlockedJobs(beans));
    }
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    Class<?> type = ClassUtils.getUserClass(bean);
    if (LockAnnotations.arePresent(type)) {
      for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type)) {
        if (!JobCondition.textOf(method).isEmpty()) {
          conditions.put(new JobMethod(type, method), conditionOf(method));
          wrapSchedulers();
        }
      }
    }
    return bean;
  }

  private BooleanSupplier conditionOf(Method job) {
    return JobCondition.declaredBy(
        job,
        beans,
        (problem, fix) ->
            new IllegalStateException(
                "@DistributedJob on %s: %s. %s"
                    .formatted(ClassUtils.getQualifiedMethodName(job), problem, fix)));
  }

  @Override
  public void configureTasks(ScheduledTaskRegistrar tasks) {
    registrars.add(tasks);
    if (!conditions.isEmpty()) {
      wrapSchedulers();
    }
  }

  private synchronized void wrapSchedulers() {
    for (ScheduledTaskRegistrar tasks : registrars) {
      ProxyFactory proxies =
          new ProxyFactory(TaskScheduler.class, (MethodInterceptor) this::schedule);
      proxies.setTarget(
          Objects.requireNonNull(tasks.getScheduler(), "Spring sets a default first"));
      tasks.setTaskScheduler((TaskScheduler) proxies.getProxy(beans.getBeanClassLoader()));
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
    for (Map.Entry<JobMethod, BooleanSupplier> job : conditions.entrySet()) {
      if (JobScheduler.isNameOf(job.getKey().type, job.getKey().method, task.toString())) {
        BooleanSupplier condition = job.getValue();
        return new JobTask(task, List::of, /* isNamed= */ false)
            .beside(
                () -> {
                  if (condition.getAsBoolean()) {
                    task.run();
                  }
                });
      }
    }
    return task;
  }
}
