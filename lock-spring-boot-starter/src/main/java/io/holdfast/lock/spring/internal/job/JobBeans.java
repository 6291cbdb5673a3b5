package io.holdfast.lock.spring.internal.job;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.spring.internal.method.LockAnnotations;
import io.holdfast.lock.spring.internal.method.LockOperation;
import io.holdfast.lock.spring.internal.method.LockOperationSource;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * Declares the jobs of beans to {@link DistributedJobs}: at the end of the startup, or when a bean
 * is created later. Thread-safe.
 */
public final class JobBeans {

  private final ListableBeanFactory beans;
  private final LockOperationSource operations;
  private final ScheduledCalls calls;
  private final Consumer<LockOperation> requireSetup;

  /** The beans with jobs that are created at startup; null afterwards. */
  @GuardedBy("this")
  private @Nullable Map<String, Object> deferred = new LinkedHashMap<>();

  /**
   * Creates the declarations of one application.
   *
   * @param requireSetup throws an exception if a job has no unique lock client, or no key prefix
   */
  public JobBeans(
      ListableBeanFactory beans,
      LockOperationSource operations,
      ScheduledCalls calls,
      Consumer<LockOperation> requireSetup) {
    this.beans = beans;
    this.operations = operations;
    this.calls = calls;
    this.requireSetup = requireSetup;
  }

  /** Declares the jobs of an initialized bean. During the startup, only remembers the bean. */
  public void add(String name, Object bean) {
    if (!jobsOf(bean).isEmpty() && !defer(name, bean)) {
      declare(name, bean);
    }
  }

  /**
   * Declares all jobs at the end of the startup.
   *
   * @param operationsByBean the locked methods of all beans, including lazy beans
   */
  public void declareAll(Map<String, Set<LockOperation>> operationsByBean) {
    Map<String, Object> created;
    synchronized (this) {
      created = Objects.requireNonNullElse(deferred, Map.of());
      deferred = null;
    }
    jobs(operationsByBean.values().stream().flatMap(Set::stream).toList())
        .forEach(jobs -> jobs.declare(operationsByBean, calls));
    created.forEach(this::declare);
  }

  /**
   * Returns the jobs that Spring schedules for a bean, which a scoped proxy leaves to its target.
   */
  private List<LockOperation> jobsOf(Object bean) {
    Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
    return bean instanceof AopInfrastructureBean || !LockAnnotations.areOnScheduledMethod(type)
        ? List.of()
        : operations.operationsOf(type).stream()
            .filter(operation -> operation.method().isJob())
            .toList();
  }

  private synchronized boolean defer(String name, Object bean) {
    if (deferred != null) {
      deferred.put(name, bean);
    }
    return deferred != null;
  }

  private void declare(String name, Object bean) {
    List<LockOperation> found = jobsOf(bean);
    found.forEach(requireSetup);
    for (DistributedJobs jobs : jobs(found)) {
      found.forEach(job -> jobs.declare(name, bean, job, calls));
    }
  }

  /** Without this bean, each scheduled call of a job would be a direct call, and run. */
  private Collection<DistributedJobs> jobs(Collection<LockOperation> declared) {
    Collection<DistributedJobs> found =
        beans.getBeansOfType(DistributedJobs.class, false, false).values();
    for (LockOperation operation : declared) {
      if (found.isEmpty() && operation.method().isJob()) {
        throw operation
            .method()
            .invalid(
                "its context lacks the auto-configuration of locks, so it would run on every"
                    + " instance",
                "Import LockAnnotationAutoConfiguration");
      }
    }
    return found;
  }
}
