package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.ExecutableHint;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeHint;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;

/** What locked methods register for native images. */
@Tag("ci")
class NativeHintsTest {

  record Line(String sku) {}

  record Order(List<Line> lines) {}

  /** Has a key that refers to a property of an argument's elements. */
  static class Packing {

    @DistributedLock(name = "stock", key = "#{#order.lines.![sku]}")
    public void pack(Order order) {}
  }

  @Test
  void propertiesWithinAnArgument_canBeCalled() {
    RuntimeHints hints = new RuntimeHints();
    new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(hints, Packing.class);
    TypeHint line = hints.reflection().getTypeHint(Line.class);
    assertThat(line).isNotNull();
    assertThat(line.methods().map(ExecutableHint::getName)).contains("sku");
  }

  /** A digest, and so the name of the lock, depends on whether that method is generated. */
  @Test
  void toStringOfARecordWithinAnArgument_canBeFound() {
    RuntimeHints hints = new RuntimeHints();
    new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(hints, Packing.class);

    assertThat(hints.reflection().getTypeHint(Line.class).methods().map(ExecutableHint::getName))
        .contains("toString");
  }
}
