package io.holdfast.lock.spring.actuate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;

class ListHintsTest {

  @Test
  void listOfLocks_canBeWrittenInANativeImage() {
    RuntimeHints hints = new RuntimeHints();
    new ReflectiveRuntimeHintsRegistrar()
        .registerRuntimeHints(hints, LocksEndpointWebExtension.class);

    assertThat(
            RuntimeHintsPredicates.reflection()
                .onMethodInvocation(LockListDescriptor.HolderDescriptor.class, "owner"))
        .accepts(hints);
  }
}
