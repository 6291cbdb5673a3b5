package io.holdfast.lock.spring;

import io.holdfast.lock.spring.internal.method.LockedMethodHints;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.aot.hint.annotation.Reflective;
import org.springframework.core.annotation.AliasFor;

/**
 * Holds a distributed lock while a method of a bean runs: among all processes, at most one call at
 * a time runs for each lock name.
 *
 * <pre>{@code
 * @DistributedLock(name = "order", key = "#{#order.id}")
 * public void ship(Order order) { ... }
 * }</pre>
 *
 * <p>The lock is acquired before the method's transaction begins and released after the transaction
 * has ended. If the method returns a {@link java.util.concurrent.CompletionStage}, a {@code Mono},
 * a {@code Flux} or an asynchronous result of Spring MVC, or is a Kotlin {@code suspend} function,
 * the lock is held until the asynchronous work has ended. The application fails to start if the end
 * of the work cannot be detected, as with a {@code Stream}. A watchdog renews the lease while the
 * lock is held. Locks that an enclosing call or the enclosing transaction already holds are reused;
 * only the missing locks are acquired.
 *
 * <p>On a class, the annotation applies to each public method that is not annotated itself, except
 * the methods of {@link Object}. The annotation can also be used as a meta-annotation, and can be
 * repeated: a call then acquires either the locks of all annotations or no lock. Invalid
 * declarations fail at startup: a misspelt key, a method that cannot be intercepted, a bean that
 * has no proxy. A call from within the same object bypasses the proxy and takes no lock. A warning
 * at startup names such calls: see docs/mistakes.md.
 *
 * <p>Text attributes may contain {@code ${...}} placeholders. Durations are written {@code 10s},
 * {@code 500ms} or {@code PT10S}; if empty, the value of {@code holdfast.lock.*} applies.
 *
 * <h2>Rare cases</h2>
 *
 * <ul>
 *   <li>On a class, the annotation does not apply to the method that {@link #fallback()} names.
 *   <li>A reactive method runs on a different thread from the subscriber, and may block there. A
 *       {@code suspend} function keeps its dispatcher. For a {@code Deferred}, the lock is acquired
 *       at the call instead of at a subscription.
 *   <li>For a {@code ServerResponse} of Spring MVC, the lock is held until the response has been
 *       written. In WebFlux, the lock is held only until the response has been built, so use {@code
 *       bodyValue(...)}: a publisher in {@code body(...)} runs without the lock.
 *   <li>If the return type is {@code Object} or a type variable, the returned object decides how
 *       long the lock is held. Plain values and a {@code CompletableFuture} are supported. The call
 *       fails for any other asynchronous result, such as a {@code Mono}, so declare that type.
 *   <li>A nested call reuses a lock only if both calls use the same {@code LockClient}. The lock is
 *       released when the last of these calls has ended.
 *   <li>On a {@code @Scheduled} method, the annotation only prevents overlapping runs; see {@link
 *       DistributedJob}. During an outage or a shutdown, Spring logs a {@code
 *       LockUnavailableException} for each run, unless {@link #onUnavailable()} is {@code SKIP}. A
 *       method with a {@code cron} schedule retries while Redis is unavailable, even with a wait
 *       time of zero. The retries end after 5 seconds, or after half of {@link #minHold()} if that
 *       is shorter.
 *   <li>In a child context, locked beans use the keys, handlers and properties of their own
 *       context, and the client of the parent context.
 * </ul>
 */
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@Reflective(LockedMethodHints.class)
@Repeatable(DistributedLocks.class)
public @interface DistributedLock {

  /** Alias for {@link #name()}. */
  @AliasFor("name")
  String value() default "";

  /**
   * The name of the lock, or the prefix of the name if there is a {@link #key()}. Use a small
   * number of names, because metrics are grouped by name.
   */
  @AliasFor("value")
  String name() default "";

  /**
   * Selects one of many locks with the same name: a template with SpEL in {@code #{...}}, which can
   * use the arguments by name ({@code #{#order.id}}) and position ({@code #{#p0}}), and beans
   * ({@code #{@clock}}). The full name of the lock is then {@code name:key}. Several keys, a
   * collection or an array make a multi-lock: either all locks are acquired, or none. A value must
   * not be null, and an object must override {@code toString()}.
   *
   * <p>{@code #root} is the bean. Unless the bean has properties with these names, {@code
   * #root.method}, {@code #root.methodName}, {@code #root.targetClass} and {@code #root.args}
   * describe the call, as for {@code @Cacheable}. {@code #{#digest(#a, #b)}} is the SHA-256 hash of
   * the given values, which yields a single key for values of any length and for collections.
   * {@code #{#root.args}} is the digest of all arguments, which may be null.
   *
   * <p>A value is also rejected if the text contains the default {@code toString()} of another
   * object, such as {@code com.example.Order@1b6d3586}. A {@code String} argument is accepted even
   * if the argument looks like such text.
   */
  String[] key() default {};

  /**
   * The name of the {@link io.holdfast.lock.LockClient} bean whose locks are used. Needed only if
   * the application has several clients and no client is primary.
   */
  String client() default "";

  /** The kind of lock to acquire. */
  LockKind kind() default LockKind.MUTEX;

  /** The number of concurrent holders for {@link LockKind#PERMIT}; otherwise 1. */
  int permits() default 1;

  /**
   * The number of {@link #permits()} as text, usually a placeholder such as {@code
   * ${geocoder.limit}}. The value is read once, at startup. Set only one of the two attributes.
   */
  String permitsString() default "";

  /** How long a call may wait for the lock; {@code 0s} means a single attempt. */
  String waitTime() default "";

  /**
   * How long the lock stays held without a renewal, and therefore how long others wait after a
   * crash.
   */
  String leaseTime() default "";

  /** The longest time that a call may hold the lock. After that time, the lease is lost. */
  String maxHold() default "";

  /**
   * The shortest time that the lock stays held, even if the method ends sooner. Use this attribute
   * to reject duplicate requests, or for scheduled methods on instances whose clocks differ. The
   * lock stays in Redis for the rest of that time, even if the application stops. If the method
   * fails, only this process may repeat the call at once, unless {@link #releaseOnException()} is
   * set.
   */
  String minHold() default "";

  /**
   * Whether {@link #minHold()} is ignored if the method throws, or the asynchronous result fails,
   * so that any process may repeat the call at once. A cancelled call does not count as failed.
   * Within a caller's transaction, the lock is still held until that transaction has ended. Its
   * rollback counts as a failure only if the method is {@code @Transactional} and joins it.
   */
  boolean releaseOnException() default false;

  /**
   * How long after a request to Redis this application may keep the lock between two calls, so that
   * the next call needs no request. Another application that requests the lock gets the lock
   * immediately. Applies to mutexes on a single Redis deployment.
   */
  String retain() default "";

  /** What happens if another client holds the lock until the wait time has passed. */
  OnFailure onFailure() default OnFailure.THROW;

  /**
   * What happens if the lock is unavailable, because Redis cannot be reached or returns an error.
   */
  OnFailure onUnavailable() default OnFailure.THROW;

  /**
   * The method of the same class that is called instead, for {@link OnFailure#FALLBACK}. The
   * fallback method has the same parameters, optionally followed by a {@link
   * io.holdfast.lock.LockException}, and the same return type.
   *
   * <p>The fallback is called through the proxy, so the fallback's own {@code @Transactional}
   * applies unless the fallback is private.
   */
  String fallback() default "";

  /** The type of the bean that is called instead, for {@link OnFailure#FALLBACK}. */
  Class<? extends LockFailureHandler> handler() default LockFailureHandler.class;

  /**
   * Whether the calling thread is interrupted when the lease is lost; a {@code CompletionStage},
   * {@code Mono} or {@code Flux} fails with {@link io.holdfast.lock.LeaseLostException} instead.
   */
  boolean interruptOnLoss() default false;

  /**
   * Whether the call fails with {@link io.holdfast.lock.LeaseLostException} if the lease is known
   * to be lost. A transaction on the method's thread then rolls back instead of committing. This
   * includes a caller's transaction that the method has joined. A call that has committed on that
   * thread under a valid lease does not fail afterwards. A reactive result or a coroutine is
   * cancelled at the loss, which rolls back the reactive transaction.
   *
   * <p>The lease can still be lost between the check and the commit. Only {@link #fenced()} covers
   * that. If the attribute is left out, {@code holdfast.lock.fail-on-loss} applies.
   */
  boolean[] failOnLoss() default {};

  /**
   * Whether the method's JDBC work is checked against the lock's fencing token, so that a holder
   * cannot commit once a later holder has read or written anything in the same database. Covers the
   * method's own thread, with any number of transactions or none. Write {@code true} or {@code
   * false}. The type is an array only so that the attribute can be omitted, in which case {@code
   * holdfast.lock.fenced} applies.
   *
   * <p>Fence every method that writes under the lock. A holder without fencing stores no token, so
   * an earlier holder can still overwrite its update.
   *
   * <p>{@link io.holdfast.lock.spring.fencing.FencingAutoConfiguration} describes the rare cases,
   * and what is not covered.
   */
  boolean[] fenced() default {};
}
