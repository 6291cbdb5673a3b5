package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import java.util.List;

/**
 * A value in a key that contains items, but is not a collection. Its whole text names one lock,
 * instead of one lock for each item.
 *
 * @param method the locked method
 * @param part the part of the key, with its braces
 * @param type the class of the value
 * @param property the property of the value that is the list of its items
 */
public record BatchKey(LockedMethod method, String part, Class<?> type, String property) {

  // Not every Iterable: a Path, a JSON node or a tuple is a good key as a whole.
  private static final List<Class<?>> CHUNKS =
      OptionalClasses.findAll(
          "org.springframework.batch.item.Chunk",
          "org.springframework.batch.infrastructure.item.Chunk");
  private static final List<Class<?>> PAGES =
      OptionalClasses.findAll("org.springframework.data.domain.Slice");

  /** Reports the value if it is a chunk of Spring Batch, or a page or slice of Spring Data. */
  static void check(Iterable<?> value, KeyPart part, LockedMethod method) {
    Class<?> type = value.getClass();
    if (DeferredWork.isOneOf(CHUNKS, type)) {
      method.batchKeys().accept(new BatchKey(method, part.toString(), type, "items"));
    } else if (DeferredWork.isOneOf(PAGES, type)) {
      method.batchKeys().accept(new BatchKey(method, part.toString(), type, "content"));
    }
  }
}
