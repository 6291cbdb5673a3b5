package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.batch.infrastructure.item.Chunk;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageImpl;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.JsonNodeFactory;

/** A chunk or a page in a key fails the call, because its whole text would name one lock. */
@ExtendWith(OutputCaptureExtension.class)
class BatchKeyTest extends LockFixture {

  private static final String WARNING = "whose whole text names one lock";

  record Request(Page<Integer> page) {}

  /** Each method returns whether the named lock is held. */
  static class Service {

    @DistributedLock(name = "a", key = "#{#chunk}")
    public boolean whole(Object chunk, String lock) {
      return !isFree(lock);
    }

    @DistributedLock(name = "a", key = "#{#chunk.items}")
    public boolean items(Chunk<Integer> chunk, String lock) {
      return !isFree(lock);
    }

    @DistributedLock(name = "a", key = "#{#page.content}")
    public boolean content(Page<Integer> page, String lock) {
      return !isFree(lock);
    }

    @DistributedLock(name = "a", key = "#{#request.page}")
    public Mono<String> reactive(Request request) {
      return Mono.just("done");
    }
  }

  private final Chunk<Integer> chunk = Chunk.of(1, 2);
  private final Page<Integer> page = new PageImpl<>(List.of(1, 2));

  private static void run(Consumer<Service> test) {
    application()
        .withBean(Service.class)
        .withPropertyValues("holdfast.lock.mistakes=fail")
        .run(context -> test.accept(context.getBean(Service.class)));
  }

  @Test
  void chunk_failsTheCall() {
    run(service ->
        assertThatThrownBy(() -> service.whole(chunk, "a:1"))
            .hasMessageContainingAll(
                "Service.whole is a Chunk, " + WARNING,
                "as in #{#chunk.items} or #{#chunk.items.![id]}"));
  }

  @Test
  void page_failsTheCall() {
    run(service ->
        assertThatThrownBy(() -> service.whole(page, "a:1"))
            .hasMessageContaining("Service.whole is a PageImpl, " + WARNING));
  }

  @Test
  void pageInAnExpressionOfAReactiveMethod_failsTheCall() {
    run(service ->
        assertThatThrownBy(() -> service.reactive(new Request(page)).block())
            .hasMessageContainingAll(WARNING, "as in #{#request.page.content}"));
  }

  @Test
  void advisedKeys_lockEachItemWithoutAWarning(CapturedOutput log) {
    run(service -> {
      assertThat(service.items(chunk, "a:2")).isTrue();
      assertThat(service.content(page, "a:2")).isTrue();
    });

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void pathAndJsonNode_areOneKeyWithoutAWarning(CapturedOutput log) {
    Path path = Path.of("reports", "may");

    run(service -> {
      assertThat(service.whole(path, "a:" + path)).isTrue();
      assertThat(service.whole(JsonNodeFactory.instance.arrayNode().add(1).add(2), "a:[1,2]"))
          .isTrue();
    });

    assertThat(log).doesNotContain(WARNING);
  }
}
