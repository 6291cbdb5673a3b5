package io.holdfast.lock.spring.fencing;

import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import io.holdfast.lock.spring.test.AutoConfigureNoOpLocks;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.springframework.test.context.TestPropertySource;

/** Runs the same tests with and without fencing, on H2. */
@Tag("ci")
class ExistingApplicationTest {
  @Nested
  class Plain extends ExistingApplicationContract {}

  @Nested
  @TestPropertySource(properties = "holdfast.lock.fenced=true")
  class Fenced extends ExistingApplicationContract {}

  @Nested
  @AutoConfigureNoOpLocks
  class NoOpLocks extends ExistingApplicationContract.InTestTransaction {}

  @Nested
  @AutoConfigureInMemoryLocks
  class InMemoryLocks extends ExistingApplicationContract.InTestTransaction {}
}
