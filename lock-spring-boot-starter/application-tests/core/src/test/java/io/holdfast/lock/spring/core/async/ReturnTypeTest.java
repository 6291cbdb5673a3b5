package io.holdfast.lock.spring.core.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.coroutines.SuspendingFlow;
import java.nio.file.DirectoryStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.context.request.async.DeferredResult;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Work that goes on after a method has returned: the lock is held for it, or the start fails. */
@Tag("ci")
class ReturnTypeTest extends LockFixture {

  /** Returns work whose end is not reported. */
  interface Unfinished {

    /** Reads its elements lazily. */
    class LazyStream {
      @DistributedLock("a")
      public Stream<String> run() {
        throw new UnsupportedOperationException();
      }
    }

    /** The same for numbers. */
    class LazyIntStream {
      @DistributedLock("a")
      public IntStream run() {
        throw new UnsupportedOperationException();
      }
    }

    /** A service, not a controller. */
    class PlainCallable {
      @DistributedLock("a")
      public Callable<String> run() {
        throw new UnsupportedOperationException();
      }
    }

    /** Computes its result later. */
    class LazySupplier {
      @DistributedLock("a")
      public Supplier<String> run() {
        throw new UnsupportedOperationException();
      }
    }

    /** A service, not a controller. */
    class PlainDeferredResult {
      @DistributedLock("a")
      public DeferredResult<String> run() {
        throw new UnsupportedOperationException();
      }
    }

    /** Spring subscribes to the body when the method has returned. */
    class FluxInAnEntity {
      @GetMapping("/")
      @DistributedLock("a")
      public ResponseEntity<Flux<String>> run() {
        throw new UnsupportedOperationException();
      }
    }

    /** Completes with a body that has not been read. */
    class FluxInAMono {
      @DistributedLock("a")
      public Mono<ResponseEntity<Flux<String>>> run() {
        throw new UnsupportedOperationException();
      }
    }

    /** Returns tasks that run. */
    class ListOfFutures {
      @DistributedLock("a")
      public List<Future<String>> run() {
        throw new UnsupportedOperationException();
      }
    }

    /** Contains a stream. */
    class StreamInAnOptional {
      @DistributedLock("a")
      public Optional<Stream<String>> run() {
        throw new UnsupportedOperationException();
      }
    }

    /** Reads a directory while the caller iterates. */
    class Cursor {
      @DistributedLock("a")
      public DirectoryStream<Path> run() {
        throw new UnsupportedOperationException();
      }
    }

    /** The type is that of the subclass. */
    class Base<T> {
      @DistributedLock("a")
      public T run() {
        throw new UnsupportedOperationException();
      }
    }

    /** Inherits a method that returns a stream. */
    class StreamOfASuperclass extends Base<Stream<String>> {}
  }

  /** Its declared return types say nothing. */
  static class Runner {

    @DistributedLock("run")
    public <T> T run(Supplier<T> body) {
      return body.get();
    }

    @DistributedLock(name = "lost", interruptOnLoss = true)
    public CompletableFuture<String> async(CompletableFuture<String> body) {
      return body;
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Unfinished.LazyStream.class,
        Unfinished.LazyIntStream.class,
        Unfinished.PlainCallable.class,
        Unfinished.LazySupplier.class,
        Unfinished.FluxInAnEntity.class,
        Unfinished.FluxInAMono.class,
        Unfinished.ListOfFutures.class,
        Unfinished.StreamInAnOptional.class,
        Unfinished.StreamOfASuperclass.class,
        Unfinished.Cursor.class,
        SuspendingFlow.class
      })
  void workWithoutAnEnd_failsTheStart(Class<?> bean) {
    application()
        .withBean(bean)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("can go on after the lock has been released"));
  }

  @Test
  void deferredResult_outsideOfAController_failsTheStart() {
    application()
        .withBean(Unfinished.PlainDeferredResult.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("only Spring MVC tells when that has ended"));
  }

  @Test
  void genericMethod_thatReturnsAFuture_holdsTheLockUntilItCompletes() {
    application()
        .withBean(Runner.class)
        .run(context -> {
          CompletableFuture<String> work = new CompletableFuture<>();
          CompletableFuture<String> result = context.getBean(Runner.class).run(() -> work);
          assertThat(isFree("run")).isFalse();
          work.complete("done");
          assertThat(result.join()).isEqualTo("done");
          assertThat(isFree("run")).isTrue();
        });
  }

  @Test
  void genericMethod_thatReturnsAMono_fails() {
    application()
        .withBean(Runner.class)
        .run(context ->
            assertThatThrownBy(() -> context.getBean(Runner.class).run(() -> Mono.just("a")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Declare this return type"));
  }

  /** The calling thread may do other work at that time, so it is not interrupted. */
  @Test
  void interruptOnLoss_ofAFuture_failsTheFuture() {
    application()
        .withBean(Runner.class)
        .run(context -> {
          CompletableFuture<String> work = new CompletableFuture<>();
          CompletableFuture<String> result = context.getBean(Runner.class).async(work);
          forceRelease("lost");
          assertThat(result)
              .failsWithin(Duration.ofSeconds(30))
              .withThrowableThat()
              .withCauseInstanceOf(LeaseLostException.class);
          assertThat(Thread.interrupted()).isFalse();
          work.complete("too late");
        });
  }
}
