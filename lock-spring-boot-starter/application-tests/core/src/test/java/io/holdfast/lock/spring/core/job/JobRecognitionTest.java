package io.holdfast.lock.spring.core.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.LockDeclarationException;
import io.holdfast.lock.spring.internal.job.DistributedJobs;
import io.holdfast.lock.spring.internal.job.JobReport;
import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.lock.spring.internal.job.JobReport.Skip;
import java.io.Serial;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.PeriodicTrigger;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** A job is coordinated however Spring comes to call it, or something says that it is not. */
@Tag("ci")
@ExtendWith(OutputCaptureExtension.class)
class JobRecognitionTest extends VirtualJobs {

  private ConfigurableApplicationContext start(Class<?> job, Class<?> other, Class<?>... more) {
    List<Class<?>> beans = new ArrayList<>(List.of(job, other));
    beans.addAll(List.of(more));
    return start(beans, Duration.ZERO);
  }

  private static List<String> errors(CapturedOutput output) {
    return output.getAll().lines().filter(line -> line.contains("runs on every instance")).toList();
  }

  // ---- beans that are created after the start

  static class Hidden extends Rate implements Runnable {
    Hidden(Supplier<CompletableFuture<?>> work) {
      super(work);
    }
  }

  static class LazyBeans {
    @Bean
    @Lazy
    Runnable first(Supplier<CompletableFuture<?>> work) {
      return new Hidden(work);
    }

    @Bean
    @Lazy
    Runnable second(Supplier<CompletableFuture<?>> work) {
      return new Hidden(work);
    }
  }

  @Test
  void lazyBean_whoseTypeHidesTheJob_runsOnce() {
    start(LazyBeans.class).getBean("first");
    ConfigurableApplicationContext second = start(LazyBeans.class);
    second.getBean("first");

    time.advance(MINUTE);

    assertThat(work.runs).hasSize(1);
    assertThat(count(second, "holdfast.job.skips", "reason", "not_due")).isEqualTo(1);
  }

  @Test
  void lazyBean_thatRepeatsAJob_isNotCreated() {
    ConfigurableApplicationContext instance = start(LazyBeans.class);
    instance.getBean("first");

    assertThatThrownBy(() -> instance.getBean("second"))
        .hasRootCauseInstanceOf(LockDeclarationException.class)
        .hasMessageContaining("are both job");
  }

  static class Overriding extends Delay {
    Overriding(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Override
    @Scheduled(fixedRateString = "PT1H")
    public void run() {
      super.run();
    }
  }

  static class LazySubclass {
    @Bean
    @Lazy
    Delay job(Supplier<CompletableFuture<?>> work) {
      return new Overriding(work);
    }
  }

  interface Hourly {
    @Scheduled(fixedRateString = "PT1H")
    @DistributedJob
    void run();
  }

  static class Implementation extends Base implements Hourly {
    Implementation(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Override
    @Scheduled(fixedRateString = "PT1H")
    public void run() {
      work.get().join();
    }
  }

  static class LazyInterface {
    @Bean
    @Lazy
    Hourly job(Supplier<CompletableFuture<?>> work) {
      return new Implementation(work);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {LazySubclass.class, LazyInterface.class})
  void lazyBean_thatInheritsTheJobOfItsDeclaredType_isOneJob(Class<?> beans) {
    start(beans).getBean("job");
    ConfigurableApplicationContext second = start(beans);
    second.getBean("job");

    time.advance(MINUTE);

    assertThat(work.runs).hasSize(1);
    assertThat(second.getBean(DistributedJobs.class).reports())
        .extracting(JobReport::skippedHere)
        .containsExactly(Skip.NOT_DUE);
  }

  // ---- wrapped tasks

  private static Runnable wrapped(Runnable task) {
    return () -> task.run();
  }

  static class WrapsTasks implements SchedulingConfigurer {
    @Override
    public void configureTasks(ScheduledTaskRegistrar tasks) {
      tasks.setCronTasksList(
          tasks.getCronTaskList().stream()
              .map(task -> new CronTask(wrapped(task.getRunnable()), task.getExpression()))
              .toList());
    }
  }

  static class CreatesLambdas {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ScheduledAnnotationBeanPostProcessor processor() {
      return new ScheduledAnnotationBeanPostProcessor() {
        @Override
        protected Runnable createRunnable(Object target, Method method, String qualifier) {
          return wrapped(super.createRunnable(target, method, qualifier));
        }
      };
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {WrapsTasks.class, CreatesLambdas.class})
  void taskInALambda_runsOnce(Class<?> wrapper, CapturedOutput output) {
    start(Cron.class, wrapper);
    start(Cron.class, wrapper);

    time.advance(HOUR);

    assertThat(work.runs).hasSize(1);
    assertThat(errors(output)).isEmpty();
  }

  @Test
  void reactiveTaskInALambda_runsOnce() {
    ConfigurableApplicationContext first = start(OfMono.class, WrapsTasks.class);
    start(OfMono.class, WrapsTasks.class);

    time.advance(HOUR);

    awaitResult(first, Result.SUCCEEDED);
    assertThat(work.runs).hasSize(1);
  }

  @Test
  void scheduledMethodInALambda_thatHasTheJobsSchedule_stillCallsItDirectly(CapturedOutput output) {
    start(Cron.class, Caller.class, WrapsTasks.class);

    time.advance(HOUR);

    assertThat(work.runs).hasSize(2);
    assertThat(errors(output)).isEmpty();
  }

  static class WrapsTriggers implements SchedulingConfigurer {
    @Override
    public void configureTasks(ScheduledTaskRegistrar tasks) {
      for (CronTask task : tasks.getCronTaskList()) {
        tasks.addTriggerTask(
            wrapped(task.getRunnable()), context -> task.getTrigger().nextExecution(context));
      }
      tasks.setCronTasksList(List.of());
    }
  }

  @Test
  void taskWithNeitherNameNorSchedule_causesAWarning_andAnErrorAtItsFirstCall(
      CapturedOutput output) {
    start(Cron.class, WrapsTriggers.class);
    assertThat(output.getAll())
        .contains("No scheduled task has the name or the schedule of job 'job'");

    time.advance(HOUR);

    assertThat(work.runs).hasSize(1);
    assertThat(errors(output)).singleElement().asString().contains("ERROR");
  }

  static class RemovesTasks implements SchedulingConfigurer {
    @Override
    public void configureTasks(ScheduledTaskRegistrar tasks) {
      tasks.setCronTasksList(List.of());
    }
  }

  @Test
  void taskThatAConfigurerRemoves_doesNotFailTheStart() {
    start(Cron.class, RemovesTasks.class);

    time.advance(HOUR);

    assertThat(work.runs).isEmpty();
  }

  record WithOtherTrigger(Cron job) implements SchedulingConfigurer {
    @Override
    public void configureTasks(ScheduledTaskRegistrar tasks) {
      Method method = ClassUtils.getMethod(Cron.class, "run");
      tasks.addTriggerTask(
          new ScheduledMethodRunnable(job, method),
          context -> context.getClock().instant().plus(HOUR));
    }
  }

  @Test
  void triggerOfAnotherKind_runsUnderTheLock_andIsLoggedAsAnErrorOnce(CapturedOutput output) {
    start(List.of(Cron.class, WithOtherTrigger.class), Duration.ZERO, "job.cron=-");

    time.advance(Duration.ofHours(2));

    assertThat(work.runs).hasSize(2);
    assertThat(errors(output)).singleElement().asString().contains("ERROR", "another Trigger");
  }

  /** The JDK repeats a task with a fixed rate, and Spring repeats a task with a trigger. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lambdaThatCodeSchedules_isLoggedAsAnErrorOnce(boolean hasTrigger, CapturedOutput output) {
    Cron job = start(Cron.class, "job.cron=-").getBean(Cron.class);
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.initialize();
    try {
      Duration period = Duration.ofMillis(10);
      Future<?> calls =
          hasTrigger
              ? scheduler.schedule(job::run, new PeriodicTrigger(period))
              : scheduler.scheduleAtFixedRate(job::run, period);
      await().until(() -> work.runs.size() > 1);
      calls.cancel(false);
    } finally {
      scheduler.shutdown();
    }

    assertThat(errors(output)).singleElement().asString().contains("ERROR", "job 'job'");
  }

  static class RegistersItself extends Cron implements SchedulingConfigurer {
    RegistersItself(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Override
    public void configureTasks(ScheduledTaskRegistrar tasks) {
      tasks.addCronTask(this::run, "@hourly");
    }
  }

  @Test
  void jobThatItsOwnBeanRegisters_failsTheStart() {
    assertThatThrownBy(() -> start(RegistersItself.class, "job.cron=-"))
        .hasMessageContainingAll("configureTasks", "bypasses the proxy");
  }

  @Test
  void callsOfAJob_showItsMethodToTracingAgents_andChecksAreNoTasks() {
    start(Rate.class);
    start(Rate.class);

    time.advance(MINUTE);

    assertThat(time.tasks())
        .as("two regular calls, and a follow-up")
        .hasSize(3)
        .hasOnlyElementsOfType(ScheduledMethodRunnable.class)
        .map(task -> ((ScheduledMethodRunnable) task).getMethod())
        .containsOnly(ClassUtils.getMethod(Rate.class, "run"));
  }

  @Test
  @Tag("ci")
  void reportOfASkippedRun_doesNotLookLikeACallToTracingAgents() throws InterruptedException {
    ConfigurableApplicationContext instance = start(Cron.class, "job.cron=* * * * * *");

    try (Lease held = instance.getBean(LockClient.class).lock("job").acquire()) {
      time.advanceUntil(() -> count(instance, "holdfast.job.skips", "reason", "locked") > 0);
      held.ensureHeld();
    }

    assertThat(time.tasks()).anyMatch(task -> !(task instanceof ScheduledMethodRunnable));
  }

  // ---- advice that changes the thread

  abstract static class Outside extends NameMatchMethodPointcutAdvisor {
    @Serial private static final long serialVersionUID = 1;

    Outside(MethodInterceptor advice) {
      setMappedName("run");
      setOrder(0);
      setAdvice(advice);
    }
  }

  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static class SubscribesElsewhere extends Outside {
    @Serial private static final long serialVersionUID = 1;

    SubscribesElsewhere() {
      super(call -> ((Mono<?>) call.proceed()).subscribeOn(Schedulers.parallel()));
    }
  }

  @Test
  void subscriptionOnAnotherThread_runsOnce() {
    ConfigurableApplicationContext first = start(OfMono.class, SubscribesElsewhere.class);
    time.advance(Duration.ofMinutes(50));
    awaitResult(first, Result.SUCCEEDED);
    ConfigurableApplicationContext late =
        start(List.of(OfMono.class, SubscribesElsewhere.class), MINUTE.negated());

    time.advance(MINUTE);

    await().until(() -> report(late).skippedHere() == Skip.NOT_DUE);
    assertThat(work.runs).hasSize(1);
  }

  /** Subscribes again on a timer's thread, as Spring 7's {@code @Retryable} does. */
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static class RetriesLater extends Outside {
    @Serial private static final long serialVersionUID = 1;

    RetriesLater() {
      super(call -> ((Mono<?>) call.proceed()).retryWhen(Retry.backoff(1, Duration.ofMillis(1))));
    }
  }

  @Test
  void retryOnAnotherThread_belongsToTheScheduledCall() {
    ConfigurableApplicationContext instance = start(OfMono.class, RetriesLater.class);
    work.once(() -> {
      throw new IllegalStateException("mail server is away");
    });

    time.advance(HOUR);

    awaitResult(instance, Result.SUCCEEDED);
    assertThat(work.runs).hasSize(2);
  }

  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static class ProceedsElsewhere extends Outside {
    @Serial private static final long serialVersionUID = 1;

    ProceedsElsewhere() {
      super(call -> {
        FutureTask<Object> result = new FutureTask<>(() -> proceed(call));
        new Thread(result).start();
        return result.get();
      });
    }

    private static Object proceed(MethodInvocation call) throws Exception {
      try {
        return call.proceed();
      } catch (Throwable e) {
        ReflectionUtils.rethrowException(e);
        return null;
      }
    }
  }

  @Test
  void callOnAnotherThread_isLoggedAsAnErrorAtTheFirstOne(CapturedOutput output) {
    start(Cron.class, ProceedsElsewhere.class);

    time.advance(HOUR);
    assertThat(errors(output)).singleElement().asString().contains("ERROR", "another thread");

    time.advance(HOUR);
    assertThat(errors(output)).hasSize(1);
  }

  @Test
  void directCall_afterAScheduledOne_isNoError(CapturedOutput output) {
    ConfigurableApplicationContext instance = start(Cron.class);
    time.advance(HOUR);

    instance.getBean(Cron.class).run();

    assertThat(work.runs).hasSize(2);
    assertThat(errors(output)).isEmpty();
  }

  // ---- event listeners

  static class AlsoAtTheStart extends Base {
    AlsoAtTheStart(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @EventListener(ContextStartedEvent.class)
    @Scheduled(cron = "@yearly")
    @DistributedJob("job")
    public void run() {
      work.get().join();
    }
  }

  static class MonoAtTheStart extends Base {
    MonoAtTheStart(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @EventListener(ContextStartedEvent.class)
    @Scheduled(cron = "@yearly")
    @DistributedJob("job")
    public Mono<Void> run() {
      return Mono.fromFuture(work).then();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {AlsoAtTheStart.class, MonoAtTheStart.class})
  void eventAtStartup_isSkippedAfterItsWaitTime_andRunsItOtherwise(Class<?> job)
      throws InterruptedException {
    ConfigurableApplicationContext instance = start(job, "holdfast.lock.wait-time=100ms");

    try (Lease running = instance.getBean(LockClient.class).lock("job").acquire()) {
      instance.start();
      await().until(() -> report(instance).skippedHere() == Skip.STILL_RUNNING);
      running.ensureHeld();
    }
    assertThat(work.runs).isEmpty();
    instance.start();

    await().until(() -> work.runs.size() == 1);
    assertThat(report(instance).lastRun()).isNull();
  }

  static class AtTheStartAndHourly extends Base {
    AtTheStartAndHourly(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @EventListener(ContextStartedEvent.class)
    @Scheduled(fixedRateString = "PT1H")
    @DistributedJob("job")
    public void run() {
      work.get().join();
    }
  }

  /** Otherwise an instance could be ready before the job has loaded its data. */
  @Test
  void eventAtStartup_runsTheJob_althoughItsScheduleHasJustRunIt() {
    ConfigurableApplicationContext instance = start(AtTheStartAndHourly.class);
    time.advance(MINUTE);
    assertThat(work.runs).hasSize(1);

    instance.start();

    assertThat(work.runs).hasSize(2);
  }

  @Test
  void eventAtStartup_ofAReactiveJob_waitsWithoutBlockingTheStartup() throws InterruptedException {
    ConfigurableApplicationContext instance =
        start(MonoAtTheStart.class, "holdfast.lock.wait-time=1h");

    try (Lease running = instance.getBean(LockClient.class).lock("job").acquire()) {
      instance.start();
      running.ensureHeld();
    }

    await().until(() -> work.runs.size() == 1);
  }

  static class OnOrder extends Base {
    OnOrder(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @EventListener(String.class)
    @Scheduled(cron = "@yearly")
    @DistributedJob("job")
    public void run() {
      work.get().join();
    }
  }

  @Test
  void eventOfTheApplication_isADirectCall() throws InterruptedException {
    ConfigurableApplicationContext instance = start(OnOrder.class, "holdfast.lock.wait-time=0s");

    try (Lease running = instance.getBean(LockClient.class).lock("job").acquire()) {
      assertThatThrownBy(() -> instance.publishEvent("order"))
          .isInstanceOf(LockTimeoutException.class)
          .hasMessageContaining(running.lockName());
    }
  }
}
