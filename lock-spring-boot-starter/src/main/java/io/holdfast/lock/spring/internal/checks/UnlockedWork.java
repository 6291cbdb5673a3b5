package io.holdfast.lock.spring.internal.checks;

import io.holdfast.lock.spring.internal.method.DeferredWork;
import io.holdfast.lock.spring.internal.method.LockOperation;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import io.holdfast.lock.spring.internal.method.SuspectKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;

/** Reports annotations that take a lock, but do not protect the work that they are meant for. */
public final class UnlockedWork {

  /** Not every functional interface: {@code Instant} has one, and a lookup table is a function. */
  private static final List<Class<?>> CALLBACKS =
      List.of(ApplicationRunner.class, CommandLineRunner.class, Consumer.class);

  private UnlockedWork() {}

  /** Returns the mistakes that the declaration of one method shows. */
  static List<Finding> find(LockOperation operation) {
    LockedMethod locked = operation.method();
    List<Finding> found = new ArrayList<>();
    if (operation.isBeanMethod() && isCallback(locked.returnType())) {
      found.add(lockedBeanMethod(locked));
    }
    Class<?> work = locked.unsupportedResult();
    if (work != null) {
      found.add(unsupportedResult(locked, work));
    }
    if (!locked.isJob()) {
      operation
          .names()
          .corrections()
          .forEach((name, fix) -> found.add(parameterInName(locked, name, fix)));
    }
    return found;
  }

  /**
   * Reports a locked {@code @Bean} method that has returned code that runs later.
   *
   * @throws IllegalStateException if the application refuses that
   */
  public static void checkBeanMethod(LockedMethod locked, Class<?> result, Mistakes mistakes) {
    if (mistakes.search(() -> isCallback(result)).orElse(false)) {
      mistakes.report(lockedBeanMethod(locked));
    }
  }

  private static Finding lockedBeanMethod(LockedMethod locked) {
    return new Finding(
        "locked-bean-method",
        locked.toString(),
        "%s is a @Bean method, so it holds its lock only while it creates the bean. The lambda or callback that it returns runs without the lock"
            .formatted(locked),
        "Move the work and the annotation to another bean, and call it from the callback");
  }

  /** Returns the finding for an asynchronous result whose end Holdfast does not await. */
  public static Finding unsupportedResult(LockedMethod locked, Class<?> work) {
    return new Finding(
        "unsupported-result",
        locked.toString(),
        "%s: it returns %s, whose work can go on after the lock has been released"
            .formatted(locked, work.getName()),
        work.getName().equals(DeferredWork.GRPC_OBSERVER)
            ? "Move the annotation to another bean, and call that bean from the observer"
            : "Wait for the work in the method, or convert the result to a CompletionStage, Mono or"
                + " Flux");
  }

  private static Finding parameterInName(LockedMethod locked, String name, String correction) {
    return new Finding(
        "parameter-in-name",
        locked.toString(),
        "%s: its name \"%s\" is not evaluated, so calls with different values would share one lock"
            .formatted(locked, name),
        "For one lock per value, give this method " + correction);
  }

  /** Returns the finding for a cron schedule whose lock is free when the next instance asks. */
  static Finding cronWithoutJob(LockedMethod locked) {
    return new Finding(
        "cron-without-job",
        locked.toString(),
        "%s has a cron schedule, and would run on every instance, one after the other, because @DistributedLock only prevents overlap"
            .formatted(locked),
        "Replace that annotation with @DistributedJob, which runs it once for each time");
  }

  /** The class of a lambda is synthetic. */
  private static boolean isCallback(Class<?> type) {
    return type.isSynthetic()
        || (type.getSuperclass() == Object.class && type.isAnonymousClass())
        || (type.isInterface() && type.isAnnotationPresent(FunctionalInterface.class))
        || CALLBACKS.stream().anyMatch(callback -> callback.isAssignableFrom(type));
  }

  /**
   * Returns a consumer that reports keys that name the wrong locks. Once a method and kind have
   * passed, it builds no further message, because every call with such a key is reported.
   */
  public static Consumer<SuspectKey> suspectKeyCheck(Supplier<Mistakes> mistakes) {
    Set<Map.Entry<LockedMethod, SuspectKey.Kind>> passed = ConcurrentHashMap.newKeySet();
    return key -> {
      var place = Map.entry(key.method(), key.kind());
      if (!passed.contains(place)) {
        // A boxed value class is only wrong if another method locks the same value unboxed.
        mistakes
            .get()
            .report(findingOf(key).refusableIf(key.kind() != SuspectKey.Kind.VALUE_CLASS));
        passed.add(place);
      }
    };
  }

  private static Finding findingOf(SuspectKey key) {
    String place = key.method().toString();
    String expression = key.part().substring("#{".length(), key.part().length() - 1);
    String value = "%s of the lock key of %s".formatted(key.part(), place);
    String type = key.type().getSimpleName();
    return switch (key.kind()) {
      case BATCH ->
          new Finding(
              "batch-as-key",
              place,
              "%s is a %s, whose whole text names one lock, so calls that share an item do not exclude each other"
                  .formatted(value, type),
              "Lock each item, as in #{%1$s} or #{%1$s.![id]}"
                  .formatted(expression + "." + key.property()));
      case ARRAY ->
          new Finding(
              "array-as-key",
              place,
              "%s has a %s, of which each element names a lock, so calls with different values exclude each other"
                  .formatted(value, type),
              "Write #{#digest(%s)} for one lock. In a collection, convert each array to a string"
                  .formatted(expression));
      case ENTITY ->
          new Finding(
              "entity-as-key",
              place,
              "%s is the entity %s, whose text can differ for the same row, so two calls for that row may not exclude each other"
                  .formatted(value, type),
              "Name its ID, as in #{%1$s.%2$s}, or #{%1$s.![%2$s]} for a collection"
                  .formatted(expression, key.property()));
      case MAP ->
          new Finding(
              "map-as-key",
              place,
              "%s is a %s, whose text depends on the order of its entries, so calls with equal maps may not exclude each other"
                  .formatted(value, type),
              "Name the ID in it, as in #{%1$s['id']}, or write #{#digest(%1$s)} for all its entries"
                  .formatted(expression));
      case VALUE_CLASS ->
          new Finding(
              "value-class-as-key",
              place,
              "%1$s uses the toString() of the value class %2$s, but a parameter of type %2$s uses the value inside, so calls for the same value may not exclude each other"
                  .formatted(value, type),
              "Use the property '%1$s' in the key, or add this to %2$s: override fun toString() = %1$s.toString()"
                  .formatted(key.property(), type));
    };
  }
}
