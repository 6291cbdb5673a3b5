package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.internal.method.LockOperation;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.Stream;

/**
 * The code that is calling a job, as the stack of the thread shows it. Spring offers no other way
 * to tell. A call that the scheduler has marked is a scheduled one without this.
 */
public enum JobCaller {
  /** Spring, for a {@code @Scheduled} annotation of the job. */
  SCHEDULER,
  /** Spring, for an {@code @EventListener} annotation of the job. */
  EVENT,
  /** Another {@code @Scheduled} method. */
  SCHEDULED_METHOD,
  /** A repeating task that is no {@code @Scheduled} method, such as a lambda. */
  REPEATING_TASK,
  /** Any other code. */
  OTHER;

  private static final String TASK =
      "org.springframework.scheduling.support.ScheduledMethodRunnable";
  private static final String REACTIVE_TASK =
      "org.springframework.scheduling.annotation.ScheduledAnnotationReactiveSupport";
  private static final String TRIGGERED_TASK =
      "org.springframework.scheduling.concurrent.ReschedulingRunnable";
  private static final String LISTENER =
      "org.springframework.context.event.ApplicationListenerMethodAdapter";

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  /** Returns the innermost caller that Spring or an executor has started on this thread. */
  public static JobCaller of(LockOperation job) {
    List<StackFrame> frames = STACK.walk(Stream::toList);
    for (int i = 1; i < frames.size(); i++) {
      String caller = frames.get(i).getClassName();
      // The frames of reflection are hidden, so the next frame is the method that Spring invokes.
      StackFrame invoked = frames.get(i - 1);
      if (caller.equals(TASK) || caller.startsWith(REACTIVE_TASK)) {
        return isOf(job.method(), invoked) ? SCHEDULER : SCHEDULED_METHOD;
      }
      if (caller.equals(LISTENER)) {
        // The method of a publisher has returned when the listener subscribes to it.
        return isOf(job.method(), invoked) || job.executionModel().isPublisher() ? EVENT : OTHER;
      }
      if (caller.equals(TRIGGERED_TASK) || frames.get(i).getMethodName().equals("runAndReset")) {
        return REPEATING_TASK;
      }
    }
    return OTHER;
  }

  private static boolean isOf(LockedMethod job, StackFrame frame) {
    Class<?> type = frame.getDeclaringClass();
    return frame.getMethodName().equals(job.method().getName())
        && (Proxy.isProxyClass(type)
            ? Stream.of(type.getInterfaces()).anyMatch(each -> each.isAssignableFrom(job.type()))
            : job.type().isAssignableFrom(type));
  }
}
