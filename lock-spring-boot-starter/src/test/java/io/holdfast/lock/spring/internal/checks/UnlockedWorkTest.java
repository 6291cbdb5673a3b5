package io.holdfast.lock.spring.internal.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.MistakePolicy;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import io.holdfast.lock.spring.internal.method.SuspectKey;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;

class UnlockedWorkTest {

  @Test
  void suspectKeyCheck_forRepeatedCalls_createsOneFindingForEachMethod() {
    Mistakes mistakes = new Mistakes(MistakePolicy.WARN, List.of());
    AtomicInteger reports = new AtomicInteger();
    Consumer<SuspectKey> warning =
        UnlockedWork.suspectKeyCheck(() -> {
          reports.incrementAndGet();
          return mistakes;
        });

    for (String name : List.of("run", "run", "start", "run", "start")) {
      LockedMethod method =
          new LockedMethod(
              Thread.class,
              ClassUtils.getMethod(Thread.class, name, new Class<?>[0]),
              null,
              warning);
      warning.accept(
          new SuspectKey(method, SuspectKey.Kind.BATCH, "#{#page}", Iterable.class, "content"));
    }

    assertThat(reports).hasValue(2);
    assertThat(mistakes.findings())
        .extracting(Finding::id)
        .containsExactly(
            "batch-as-key:java.lang.Thread.run", "batch-as-key:java.lang.Thread.start");
  }
}
