package io.holdfast.lock.spring.internal.checks;

import io.holdfast.lock.spring.internal.method.LockedMethod;
import io.holdfast.lock.spring.internal.method.SuspectKey;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;

/** Warns of annotations that take a lock, but do not protect the work that they are meant for. */
public final class UnlockedWork {

  /** Not every functional interface: {@code Instant} has one, and a lookup table is a function. */
  private static final List<Class<?>> CALLBACKS =
      List.of(ApplicationRunner.class, CommandLineRunner.class, Consumer.class);

  private UnlockedWork() {}

  /**
   * Warns if a locked {@code @Bean} method returns code that runs later.
   *
   * @param result the declared return type, or the class of an object that the method has returned
   */
  public static void checkBeanMethod(LockedMethod locked, Class<?> result, Mistakes mistakes) {
    if (mistakes.search(() -> isCallback(result)).orElse(false)) {
      String problem =
          "%s is a @Bean method, so it holds its lock only while it creates the bean. The lambda or callback that it returns runs without the lock"
              .formatted(locked);
      String fix =
          "Move the work and the annotation to another bean, and call it from the callback";
      mistakes.warn(new Finding("locked-bean-method", locked.toString(), problem, fix));
    }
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
