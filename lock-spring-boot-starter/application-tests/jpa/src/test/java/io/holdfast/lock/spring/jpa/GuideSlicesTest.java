package io.holdfast.lock.spring.jpa;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs the test slices that docs/spring.md names, with and without the annotation for locks. */
@Tag("ci")
@ContextConfiguration(classes = GuideSlicesTest.Application.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SAME_THREAD)
class GuideSlicesTest {

  @AutoConfigurationPackage
  @Import(OrderController.class)
  static class Application {}

  @RestController
  static class OrderController {
    @GetMapping("/locks")
    @DistributedLock("order")
    public int heldLocks() {
      return HeldLock.current().size();
    }
  }

  static class Bank {
    @Transactional
    @DistributedLock("account")
    public int heldLocks() {
      return HeldLock.current().size();
    }
  }

  @Nested
  @WebMvcTest(OrderController.class)
  @AutoConfigureInMemoryLocks
  class WebWithLocks {
    @Test
    void lockedMethod_holdsItsLock(@Autowired MockMvcTester mvc) {
      assertThat(mvc.get().uri("/locks")).hasBodyTextEqualTo("1");
    }
  }

  @Nested
  @WebMvcTest(OrderController.class)
  class WebWithoutLocks {
    @Test
    void lockedMethod_holdsNoLock(@Autowired MockMvcTester mvc) {
      assertThat(mvc.get().uri("/locks")).hasBodyTextEqualTo("0");
    }
  }

  @Nested
  @DataJpaTest
  @Import(Bank.class)
  @AutoConfigureInMemoryLocks
  class JpaWithLocks {
    @Test
    void lockedMethod_holdsItsLock(@Autowired Bank bank) {
      assertThat(bank.heldLocks()).isEqualTo(1);
    }
  }

  @Nested
  @DataJpaTest
  @Import(Bank.class)
  class JpaWithoutLocks {
    @Test
    void lockedMethod_holdsNoLock(@Autowired Bank bank) {
      assertThat(bank.heldLocks()).isEqualTo(0);
    }
  }
}
