package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import java.lang.annotation.Annotation;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * A value in a key that probably names other locks than its author expects.
 *
 * @param method the locked method
 * @param kind what is wrong with the value
 * @param part the part of the key, with its braces
 * @param type the class of the value
 * @param property the property of the value that the key should use; empty for an array or a map
 */
public record SuspectKey(
    LockedMethod method, Kind kind, String part, Class<?> type, String property) {

  /** What is wrong with a value. */
  public enum Kind {
    /** The value contains items, but is not a collection, so its whole text names one lock. */
    BATCH,
    /** The value is an array of bytes or characters, each of which names a lock. */
    ARRAY,
    /** The value is a JPA entity, whose text can change while it stands for the same row. */
    ENTITY,
    /** The value is a map, whose text depends on the order of its entries. */
    MAP,
    /** The value is of a Kotlin value class, and has another text where Kotlin does not box it. */
    VALUE_CLASS
  }

  // Not every Iterable: a Path, a JSON node or a tuple is a good key as a whole.
  private static final List<Class<?>> CHUNKS =
      OptionalClasses.findAll("org.springframework.batch.infrastructure.item.Chunk");
  private static final List<Class<?>> PAGES =
      OptionalClasses.findAll("org.springframework.data.domain.Slice");
  private static final @Nullable Class<?> JVM_INLINE = OptionalClasses.find("kotlin.jvm.JvmInline");

  private static final @Nullable Class<?> JPA_ENTITY =
      OptionalClasses.find("jakarta.persistence.Entity");

  /** Reports the value if it is of any of the kinds. */
  static void check(@Nullable Object value, KeyPart part, LockedMethod method) {
    if (value instanceof byte[] || value instanceof char[]) {
      report(method, Kind.ARRAY, part, value, "");
    } else if (value instanceof Iterable && DeferredWork.isOneOf(CHUNKS, value.getClass())) {
      report(method, Kind.BATCH, part, value, "items");
    } else if (value instanceof Iterable && DeferredWork.isOneOf(PAGES, value.getClass())) {
      report(method, Kind.BATCH, part, value, "content");
    } else if (value instanceof Map) {
      report(method, Kind.MAP, part, value, "");
    } else if (value != null && isEntity(value.getClass())) {
      report(method, Kind.ENTITY, part, value, "id");
    } else if (value != null) {
      checkValueClass(value, part, method);
    }
  }

  /** The proxy of a lazy entity is a subclass. */
  private static boolean isEntity(@Nullable Class<?> type) {
    return JPA_ENTITY != null
        && type != null
        && (type.isAnnotationPresent(JPA_ENTITY.asSubclass(Annotation.class))
            || isEntity(type.getSuperclass()));
  }

  /** Reports a boxed value class whose text differs from the text of its only field. */
  static void checkValueClass(Object value, KeyPart part, LockedMethod method) {
    if (JVM_INLINE == null
        || !value.getClass().isAnnotationPresent(JVM_INLINE.asSubclass(Annotation.class))) {
      return;
    }
    ReflectionUtils.doWithLocalFields(
        value.getClass(),
        field -> {
          if (!Modifier.isStatic(field.getModifiers())
              && field.trySetAccessible()
              && !String.valueOf(field.get(value)).equals(value.toString())) {
            report(method, Kind.VALUE_CLASS, part, value, field.getName());
          }
        });
  }

  private static void report(
      LockedMethod method, Kind kind, KeyPart part, Object value, String property) {
    method
        .suspectKeys()
        .accept(new SuspectKey(method, kind, part.toString(), value.getClass(), property));
  }
}
