package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.core.LockFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ConfigurableApplicationContext;

/** An init method waits for a thread that publishes events. */
@Tag("ci")
class EarlyEventTest extends LockFixture {

  static class Importer implements InitializingBean {
    final List<String> createdByEvents = new ArrayList<>();
    private final ConfigurableApplicationContext context;

    Importer(ConfigurableApplicationContext context) {
      this.context = context;
    }

    @Override
    public void afterPropertiesSet() throws Exception {
      List<String> before = List.of(context.getBeanFactory().getSingletonNames());
      CompletableFuture.runAsync(this::publish).get(30, TimeUnit.SECONDS);
      createdByEvents.addAll(List.of(context.getBeanFactory().getSingletonNames()));
      createdByEvents.removeAll(before);
    }

    private void publish() {
      context.publishEvent("imported");
      AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
    }
  }

  @Test
  void eventsOfAnotherThread_duringTheStartup_createNoBean() {
    application()
        .withBean(Importer.class)
        .run(context -> assertThat(context.getBean(Importer.class).createdByEvents).isEmpty());
  }
}
