package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The memory that a held lease needs with its lock name and token, computed from the fields of its
 * objects as a 64-bit JVM with compressed references lays them out.
 */
class LeaseSizeTest {

  private static final int HEADER_BYTES = 12;
  private static final int REFERENCE_BYTES = 4;
  private static final int ALIGNMENT_BYTES = 8;

  @Test
  void objectsOfAHeldLease_needAtMost280Bytes() {
    int bytes =
        Stream.of(
                LeaseHandle.class,
                ManagedLease.class,
                Grant.class,
                AdjustableSchedule.class,
                NamedLock.class)
            .mapToInt(LeaseSizeTest::sizeOf)
            .sum();

    assertThat(bytes).isLessThanOrEqualTo(280);
  }

  private static int sizeOf(Class<?> type) {
    int bytes = HEADER_BYTES;
    for (Class<?> part = type; part != null; part = part.getSuperclass()) {
      for (Field field : part.getDeclaredFields()) {
        bytes += Modifier.isStatic(field.getModifiers()) ? 0 : sizeOf(field);
      }
    }
    return (bytes + ALIGNMENT_BYTES - 1) / ALIGNMENT_BYTES * ALIGNMENT_BYTES;
  }

  private static int sizeOf(Field field) {
    Class<?> type = field.getType();
    if (!type.isPrimitive()) {
      return REFERENCE_BYTES;
    }
    return type == long.class || type == double.class ? 8 : type == int.class ? 4 : 1;
  }
}
