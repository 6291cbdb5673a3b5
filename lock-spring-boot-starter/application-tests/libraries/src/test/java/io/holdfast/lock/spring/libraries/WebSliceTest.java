package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import io.holdfast.lock.spring.test.AutoConfigureNoOpLocks;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Fenced methods in a test slice that has no database. */
class WebSliceTest {

  static class Orders {

    @DistributedLock(name = "order", fenced = true)
    public String ship() {
      return "shipped";
    }
  }

  @RestController
  static class OrderController {

    private final Orders orders;

    OrderController(Orders orders) {
      this.orders = orders;
    }

    @PostMapping("/ship")
    public String ship() {
      return orders.ship();
    }
  }

  @WebMvcTest(properties = "spring.main.banner-mode=off")
  @ContextConfiguration(classes = OrderController.class)
  @ExtendWith(OutputCaptureExtension.class)
  @DirtiesContext
  abstract static class Slice {

    @Test
    void request_succeedsWithoutAdviceToTurnFencingOff(@Autowired MockMvc mvc, CapturedOutput log)
        throws Exception {
      mvc.perform(post("/ship")).andExpect(status().isOk());

      assertThat(log).doesNotContain("fenced = false");
    }
  }

  @Nested
  @AutoConfigureInMemoryLocks
  @MockitoBean(types = Orders.class)
  class InMemoryLocksAndAMock extends Slice {}

  @Nested
  @AutoConfigureInMemoryLocks
  @Import(Orders.class)
  class InMemoryLocksAndTheService extends Slice {}

  @Nested
  @AutoConfigureNoOpLocks
  @MockitoBean(types = Orders.class)
  class NoOpLocksAndAMock extends Slice {}

  @Nested
  @AutoConfigureNoOpLocks
  @Import(Orders.class)
  class NoOpLocksAndTheService extends Slice {}
}
