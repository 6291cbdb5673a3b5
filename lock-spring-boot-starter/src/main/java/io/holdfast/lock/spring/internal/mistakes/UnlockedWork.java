package io.holdfast.lock.spring.internal.mistakes;

import io.holdfast.lock.spring.internal.method.BatchKey;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import java.util.List;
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
   * Returns a consumer that warns of keys that name one lock for a whole batch. It builds the
   * message only once for each method, because every call with such a key is reported.
   */
  public static Consumer<BatchKey> batchKeyWarning(Supplier<Mistakes> mistakes) {
    Set<LockedMethod> warned = ConcurrentHashMap.newKeySet();
    return key -> {
      if (warned.add(key.method())) {
        warnOf(key, mistakes.get());
      }
    };
  }

  private static void warnOf(BatchKey key, Mistakes mistakes) {
    String items = key.part().substring(0, key.part().length() - 1) + "." + key.property();
    String problem =
        "%s of the lock key of %s is a %s, whose whole text names one lock, so calls that share an item do not exclude each other"
            .formatted(key.part(), key.method(), key.type().getSimpleName());
    String fix = "Lock each item, as in %s} or %s.![id]}".formatted(items, items);
    mistakes.warn(new Finding("batch-as-key", key.method().toString(), problem, fix));
  }
}
