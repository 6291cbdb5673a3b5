package io.holdfast.lock.spring.internal.reactive;

import io.holdfast.lock.LockException;
import io.holdfast.lock.engine.runtime.FatalErrors;
import io.holdfast.lock.reactive.ReactiveResource;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.Transactions;
import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import io.holdfast.lock.spring.internal.job.JobCaller;
import io.holdfast.lock.spring.internal.job.ScheduledCall;
import io.holdfast.lock.spring.internal.job.ScheduledCalls;
import io.holdfast.lock.spring.internal.job.ScheduledTime;
import io.holdfast.lock.spring.internal.method.DeferredWork;
import io.holdfast.lock.spring.internal.method.ExecutionModel;
import io.holdfast.lock.spring.internal.method.LockOperation;
import io.holdfast.lock.spring.internal.method.SuspendingFallback;
import java.io.Serial;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.core.ReactiveAdapter;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/**
 * A call whose method returns a reactive type, or is a coroutine. Each subscription acquires the
 * lock, calls the method, and releases the lock when the {@link ReactiveWork} has ended. No thread
 * blocks. Loaded only if Reactor is on the class path, which it needs.
 */
public final class ReactiveCall {

  static final boolean HAS_TRANSACTIONS =
      OptionalClasses.isPresent(
          "org.springframework.transaction.reactive.TransactionSynchronizationManager");

  private static final boolean HAS_COROUTINES = OptionalClasses.isPresent("kotlinx.coroutines.Job");

  private final MethodInterceptor interceptor;
  private final LockOperation operation;
  private final ProxyMethodInvocation call;
  private final Object target;
  private final ReactiveLocker locker;
  private final Transactions threadTransactions;
  private final @Nullable ReactiveAdapter adapter;
  private final ScheduledCalls jobs;
  private final ReactiveExecutor blocking;

  /**
   * Whether this is the publisher that Spring gets from a job once, and subscribes to for each
   * scheduled call. Advice may move a subscription to another thread, for example to retry it.
   */
  private final boolean isOfScheduler;

  public ReactiveCall(
      MethodInterceptor interceptor,
      LockOperation operation,
      ProxyMethodInvocation call,
      Object target,
      ReactiveLocker locker,
      Transactions threadTransactions,
      ScheduledCalls jobs) {
    this.interceptor = interceptor;
    this.operation = operation;
    // An invocation can proceed only once, so each subscription uses a copy of this one, which
    // never does.
    this.call = (ProxyMethodInvocation) call.invocableClone();
    this.target = target;
    this.locker = locker;
    this.threadTransactions = threadTransactions;
    this.adapter = DeferredWork.adapter(operation.method().returnType());
    this.jobs = jobs;
    this.blocking = new ReactiveExecutor(operation);
    this.isOfScheduler =
        call.getArguments().length == 0
            && operation.method().isJob()
            && JobCaller.of(operation) == JobCaller.SCHEDULER;
  }

  /** Returns the result for the caller, of the method's return type. */
  public Object result() {
    if (adapter == null) {
      return mono();
    }
    return adapter.fromPublisher(adapter.isMultiValue() ? flux() : mono());
  }

  private Mono<Object> mono() {
    return Mono.deferContextual(context -> {
      ReactiveWork work = new ReactiveWork(context, operation);
      Instant time = inheritedTime(context);
      return lease(context, work)
          .<Object>mono(lease -> body(lease, work, time).flatMap(Mono::from))
          .doOnCancel(work::onCancel)
          .contextWrite(captured -> captured.putAll(context))
          .contextCapture();
    });
  }

  private Flux<Object> flux() {
    return Flux.deferContextual(context -> {
      ReactiveWork work = new ReactiveWork(context, operation);
      Instant time = inheritedTime(context);
      return lease(context, work)
          .<Object>flux(lease -> body(lease, work, time).flatMapMany(Function.identity()))
          .doOnCancel(work::onCancel)
          .contextWrite(captured -> captured.putAll(context))
          .contextCapture();
    });
  }

  /** Returns the scheduled time of the enclosing locked call. A job inherits none. */
  private @Nullable Instant inheritedTime(ContextView context) {
    if (operation.method().isJob()) {
      return null;
    }
    CallLease outer = context.getOrDefault(CallLease.class, null);
    if (outer != null) {
      return ScheduledTime.of(outer);
    }
    return CallLease.current() == null ? null : ScheduledTime.current();
  }

  private ReactiveResource<CallLease> lease(ContextView context, ReactiveWork work) {
    // Without a locked call in the reactive context, the subscriber may be one that blocks while
    // its thread holds a lock.
    CallLease outer = context.getOrDefault(CallLease.class, CallLease.current());
    Transactions reactive = HAS_TRANSACTIONS ? ReactiveTransactions.of(context) : null;
    Transactions transactions =
        reactive == null ? new Transactions.Inactive(threadTransactions.kept()) : reactive;
    return new ReactiveResource<>(() -> open(outer, transactions, work), work::close);
  }

  private CompletableFuture<CallLease> open(
      @Nullable CallLease outer, Transactions transactions, ReactiveWork work) {
    try {
      ScheduledCall.Source job = jobs.of(operation);
      if (job != null && isOfScheduler && job.isScheduledElsewhere()) {
        return startElsewhere(job.moved(), transactions);
      }
      ScheduledCall scheduled = job == null ? null : job.current(outer, isOfScheduler);
      if (scheduled instanceof ScheduledCall.Waiting) {
        return startElsewhere(scheduled, transactions);
      }
      if (scheduled != null) {
        return CompletableFuture.completedFuture(start(scheduled, transactions));
      }
      List<String> names = operation.names().resolve(target, call.getArguments());
      Thread subscriber = Thread.currentThread();
      Supplier<CompletionStage<CallLease>> acquisition =
          () -> {
            work.wasQueued = Thread.currentThread() != subscriber;
            return locker.open(operation, names, outer, transactions, work.opened);
          };
      return work.open(
          HAS_TRANSACTIONS && transactions instanceof ReactiveTransactions record
              ? record.enqueue(operation, names, outer, work.ended, acquisition)
              : acquisition.get());
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static CallLease start(@Nullable ScheduledCall scheduled, Transactions transactions) {
    CallLease lease = scheduled == null ? null : scheduled.start(transactions);
    if (lease == null) {
      throw new SkippedRun();
    }
    return lease;
  }

  /** The start of a run blocks, which the subscriber's thread may not allow. */
  private CompletableFuture<CallLease> startElsewhere(
      @Nullable ScheduledCall scheduled, Transactions transactions) {
    CompletableFuture<CallLease> opened = new CompletableFuture<>();
    blocking.execute(() -> {
      try {
        CallLease lease = start(scheduled, transactions);
        if (!opened.complete(lease)) {
          lease.cancelled();
          lease.close();
        }
      } catch (Throwable e) {
        opened.completeExceptionally(e);
      }
    });
    return opened;
  }

  /**
   * Calls the method when the lease has been acquired, or handles the failure. Runs on a thread of
   * the lock client, or on one of Reactor's that may block if the reply has arrived before the call
   * waited for it. The same applies to a queued call, or else a chain of them could overflow the
   * subscriber's stack. {@code handle} restores the thread-locals that {@code contextCapture}
   * captured on the subscriber's thread.
   */
  private Mono<Publisher<?>> body(
      Mono<CallLease> lease, ReactiveWork work, @Nullable Instant time) {
    Thread subscriber = Thread.currentThread();
    return lease
        .materialize()
        .flatMap(outcome ->
            (Thread.currentThread() == subscriber || Schedulers.isInNonBlockingThread())
                    && (work.wasQueued || isReply(outcome))
                ? Mono.just(outcome).publishOn(Schedulers.fromExecutor(blocking))
                : Mono.just(outcome))
        .handle((acquired, sink) -> {
          try {
            sink.next(publisher(acquired, work, time));
          } catch (Throwable e) {
            if (Exceptions.isFatal(e)) {
              sink.next(failed(e));
            } else {
              sink.error(e);
            }
          }
        });
  }

  /** Hides the source from operators, which would throw a fatal error instead of signalling it. */
  private static Mono<?> failed(Throwable failure) {
    return Mono.error(failure).hide();
  }

  /** Returns whether a request has caused the outcome. Nested calls and jobs keep their thread. */
  private boolean isReply(Signal<CallLease> outcome) {
    CallLease lease = outcome.get();
    return !operation.method().isJob()
        && (lease == null ? outcome.getThrowable() instanceof LockException : lease.hasAcquired());
  }

  private Publisher<?> publisher(
      Signal<CallLease> acquired, ReactiveWork work, @Nullable Instant inheritedTime)
      throws Throwable {
    CallLease lease = acquired.get();
    if (lease != null) {
      if (inheritedTime != null) {
        ScheduledTime.set(lease, inheritedTime);
      }
      work.guardCommits(lease);
      return under(lease, work, invoke(lease, work));
    }
    Throwable failure = acquired.getThrowable();
    if (failure instanceof SkippedRun) {
      return Mono.empty();
    }
    if (failure instanceof LockException e) {
      Object result = operation.handleFailure(call, operation.method().method(), e);
      Publisher<?> instead =
          result instanceof SuspendingFallback fallback
              ? ReactiveCoroutines.call(fallback)
              : published(result);
      return instead instanceof Mono<?> one ? FatalErrors.signal(one) : FatalErrors.signal(instead);
    }
    return failed(failure == null ? new IllegalStateException("no lease") : failure);
  }

  /** Calls the method, unless the subscriber has just cancelled the call. */
  private Publisher<?> invoke(CallLease lease, ReactiveWork work) throws Throwable {
    if (!work.begin(Thread.currentThread(), () -> true)) {
      return Mono.empty();
    }
    try {
      MethodInvocation rest = newInvocation(lease, work);
      // Aspects look for the invocation in a thread-local, which the proxy has cleared by now.
      Object result =
          lease.run(() ->
              ScheduledTime.run(lease, () -> ExposeInvocationInterceptor.INSTANCE.invoke(rest)));
      return published(
          result == null || result instanceof Publisher || !HAS_COROUTINES
              ? result
              : ReactiveCoroutines.watchResult(result, work));
    } catch (Throwable e) {
      throw lease.failed(e);
    } finally {
      work.end(Thread.currentThread());
    }
  }

  private MethodInvocation newInvocation(CallLease lease, ReactiveWork work) {
    @Nullable Object[] arguments = lease.withToken(call.getArguments());
    if (operation.executionModel() == ExecutionModel.COROUTINE) {
      return call.invocableClone(ReactiveCoroutines.watchFunction(arguments, lease, work));
    }
    MethodInvocation rest = call.invocableClone(arguments);
    Instant time = ScheduledTime.of(lease);
    return time == null ? rest : ScheduledInvocation.after(interceptor, rest, time);
  }

  private Publisher<?> published(@Nullable Object result) {
    if (result == null) {
      return Mono.empty();
    }
    if (result instanceof Publisher<?> publisher) {
      return publisher;
    }
    return adapter == null ? Mono.just(result) : adapter.toPublisher(result);
  }

  /** Adds the lease to the context, so that publishers within the body find it. */
  private Publisher<?> under(CallLease lease, ReactiveWork work, Publisher<?> body) {
    // takeUntilOther cancels the body for a value, but lets it run on after an error.
    AtomicReference<@Nullable Throwable> lost = new AtomicReference<>();
    Publisher<?> loss =
        operation.interruptOnLoss() || operation.failOnLoss()
            ? lossOf(lease).doOnNext(lost::set)
            : Mono.never();
    Mono<Object> failure = Mono.fromSupplier(lost::get).flatMap(Mono::error);
    // The doOnTerminate and doOnError of a Flux would throw a fatal error instead of passing it on.
    return adapter != null && adapter.isMultiValue()
        ? Flux.from(asTask(Flux.from(body), lease, work))
            .doOnEach(signal -> {
              if (!signal.isOnNext()) {
                work.onBodyEnded();
              }
            })
            .takeUntilOther(loss)
            .transform(FatalErrors::signal)
            .concatWith(failure)
            .doOnEach(signal -> Optional.ofNullable(signal.getThrowable()).ifPresent(lease::failed))
            .doOnCancel(lease::cancelled)
            .contextWrite(context -> work.addTo(context.put(CallLease.class, lease)))
        : Mono.fromDirect(asTask(Mono.from(body), lease, work))
            .doOnTerminate(work::onBodyEnded)
            .takeUntilOther(loss)
            .transform(FatalErrors::signal)
            .switchIfEmpty(failure)
            .doOnError(lease::failed)
            .doOnCancel(lease::cancelled)
            .contextWrite(context -> work.addTo(context.put(CallLease.class, lease)));
  }

  /** Keeps the lease during the subscribe call, in which operators such as fromCallable run. */
  private static Publisher<Object> asTask(Publisher<?> body, CallLease lease, ReactiveWork work) {
    return subscriber -> {
      if (!work.begin(Thread.currentThread(), () -> true)) {
        Mono.empty().subscribe(subscriber);
        return;
      }
      Instant previous = ScheduledTime.replace(ScheduledTime.of(lease));
      try {
        body.subscribe(subscriber);
      } finally {
        ScheduledTime.replace(previous);
        work.end(Thread.currentThread());
      }
    };
  }

  private static Mono<Throwable> lossOf(CallLease lease) {
    return Mono.create(sink -> sink.onDispose(lease.onLost(sink::success)::run));
  }

  /**
   * Ends the acquisition for a scheduled call of a job that does not run. No subscriber sees it.
   */
  private static final class SkippedRun extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;

    SkippedRun() {
      super(null, null, false, false);
    }
  }
}
