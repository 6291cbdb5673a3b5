package io.holdfast.lock.spring.internal.reactive;

import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.job.ScheduledTime;
import io.holdfast.lock.spring.internal.method.SuspendingFallback;
import java.lang.reflect.InvocationTargetException;
import java.time.Instant;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import kotlin.Unit;
import kotlin.coroutines.AbstractCoroutineContextElement;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.ThreadContextElement;
import kotlinx.coroutines.ThreadContextElementKt;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.flow.FlowKt;
import kotlinx.coroutines.reactor.MonoKt;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;
import reactor.core.Exceptions;
import reactor.core.publisher.Mono;

/**
 * Adds the coroutines of a locked call to its {@link ReactiveWork}. Spring turns a coroutine into a
 * publisher, whose cancellation returns at once. The coroutine goes on to its next suspension
 * point, and then runs its {@code finally} blocks. Cannot be loaded without kotlinx.coroutines.
 */
final class ReactiveCoroutines {

  private ReactiveCoroutines() {}

  /** Calls the fallback in a coroutine with the caller's context. It holds no lock. */
  static Mono<Object> call(SuspendingFallback fallback) {
    @Nullable Object[] arguments = fallback.arguments().toArray();
    int last = arguments.length - 1;
    Continuation<?> caller = (Continuation<?>) Objects.requireNonNull(arguments[last]);
    ReflectionUtils.makeAccessible(fallback.method());
    return MonoKt.mono(
            caller.getContext().minusKey(Job.Key),
            (scope, continuation) -> {
              arguments[last] = continuation;
              try {
                return fallback.method().invoke(fallback.receiver(), arguments);
              } catch (InvocationTargetException e) {
                throw Exceptions.propagate(e.getTargetException());
              } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
              }
            })
        .onErrorMap(Exceptions::unwrap);
  }

  /** Returns the arguments for a suspending function, whose last argument has the context. */
  static @Nullable Object[] watchFunction(
      @Nullable Object[] arguments, CallLease lease, ReactiveWork work) {
    int last = arguments.length - 1;
    Continuation<?> caller = (Continuation<?>) Objects.requireNonNull(arguments[last]);
    @Nullable Object[] watched = arguments.clone();
    CoroutineContext context = caller.getContext().plus(new JobWatch(work));
    Instant time = ScheduledTime.of(lease);
    if (time != null || lease.operation().method().isJob()) {
      // A flow gets no such element, because flowOn can leave the value on a thread.
      context = context.plus(ThreadContextElementKt.asContextElement(ScheduledTime.CURRENT, time));
    }
    watched[last] = new WatchedContinuation(caller, context);
    return watched;
  }

  /** Returns the result of a method, which is watched if it is a flow or a {@code Deferred}. */
  static Object watchResult(Object result, ReactiveWork work) {
    if (result instanceof Job job) {
      // The job goes on when the coroutine that awaits it is cancelled.
      add(job, () -> true, work);
    }
    return result instanceof Flow<?> flow ? watchFlow(flow, work) : result;
  }

  /**
   * Keeps flowOn from fusing with the flow of a publisher, which would drop elements on failure.
   */
  @SuppressWarnings("UnnecessaryMethodReference") // It hides the class of the flow.
  private static <T> Flow<T> watchFlow(Flow<T> flow, ReactiveWork work) {
    Flow<T> plain = flow::collect;
    return FlowKt.flowOn(plain, new JobWatch(work));
  }

  /**
   * Adds the coroutine that has this context. A coroutine that the cancellation of the call does
   * not reach has only inherited the context, as a shared publisher does, and may never end.
   */
  static void addCoroutine(CoroutineContext context, ReactiveWork work) {
    Job job = context.get(Job.Key);
    if (job != null) {
      add(job, job::isCancelled, work);
    }
  }

  private static void add(Job job, BooleanSupplier keepsLease, ReactiveWork innermost) {
    for (ReactiveWork each = innermost; each != null; each = each.outer) {
      ReactiveWork work = each;
      if (work.begin(job, keepsLease)) {
        job.invokeOnCompletion(cause -> {
          work.end(job);
          return Unit.INSTANCE;
        });
      }
    }
  }

  private record WatchedContinuation(Continuation<?> caller, CoroutineContext context)
      implements Continuation<Object> {

    @Override
    public CoroutineContext getContext() {
      return context;
    }

    @Override
    public void resumeWith(Object result) {
      caller.resumeWith(result);
    }
  }

  /** Sees the job of each coroutine that inherits it, before that coroutine runs on a thread. */
  private static final class JobWatch extends AbstractCoroutineContextElement
      implements ThreadContextElement<Unit> {

    private static final CoroutineContext.Key<JobWatch> KEY = new CoroutineContext.Key<>() {};

    private final ReactiveWork work;

    JobWatch(ReactiveWork work) {
      super(KEY);
      this.work = work;
    }

    @Override
    public Unit updateThreadContext(CoroutineContext context) {
      addCoroutine(context, work);
      return Unit.INSTANCE;
    }

    @Override
    public void restoreThreadContext(CoroutineContext context, Unit before) {}
  }
}
