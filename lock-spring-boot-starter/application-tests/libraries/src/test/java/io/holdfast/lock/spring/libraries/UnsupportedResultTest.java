package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.langchain4j.service.TokenStream;
import io.grpc.stub.StreamObserver;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kotlinx.coroutines.Deferred;
import kotlinx.coroutines.Job;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/** The asynchronous results of libraries that Holdfast does not support fail the start. */
@ExtendWith(OutputCaptureExtension.class)
class UnsupportedResultTest extends LockFixture {

  private static final String WARNING = "whose work can go on after the lock has been released";

  /** Returns work that outlasts the lock. */
  static class Unfinished {

    @DistributedLock("a")
    public Future<String> scala() {
      return Future.successful("done");
    }

    @DistributedLock("a")
    public List<Future<String>> inAList() {
      return List.of();
    }

    @DistributedLock("a")
    public CompletableFuture<Future<String>> inAStage() {
      return new CompletableFuture<>();
    }

    @DistributedLock("a")
    public Job launched() {
      throw new UnsupportedOperationException();
    }

    @DistributedLock("a")
    public TokenStream chat() {
      throw new UnsupportedOperationException();
    }

    @DistributedLock("a")
    public StreamObserver<String> upload(StreamObserver<String> responses) {
      return responses;
    }
  }

  /** Its declared types cause no warning. */
  static class Finished {

    @DistributedLock("a")
    public Deferred<String> deferred() {
      throw new UnsupportedOperationException();
    }

    @DistributedLock("a")
    public void unary(String request, StreamObserver<String> responses) {}

    @DistributedLock("a")
    public <T> T generic(T result) {
      return result;
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "scala: it returns scala.concurrent.Future",
        "inAList: it returns scala.concurrent.Future",
        "inAStage: it returns scala.concurrent.Future",
        "chat: it returns dev.langchain4j.service.TokenStream",
        "launched: it returns kotlinx.coroutines.Job"
      })
  void declaredType_failsTheStart(String problem) {
    application()
        .withBean(Unfinished.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContaining("Unfinished." + problem + ", " + WARNING));
  }

  @Test
  void observerOfGrpc_hasItsOwnFix() {
    application()
        .withBean(Unfinished.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContaining(
                    "Unfinished.upload: it returns io.grpc.stub.StreamObserver, "
                        + WARNING
                        + ". Move the annotation to another bean"));
  }

  @Test
  void acceptedMethods_start() {
    String entries =
        Stream.of("scala", "inAList", "inAStage", "launched", "chat", "upload")
            .map(method -> "unsupported-result:" + Unfinished.class.getName() + "." + method)
            .collect(Collectors.joining(","));

    application()
        .withBean(Unfinished.class)
        .withPropertyValues("holdfast.lock.accepted-mistakes=" + entries)
        .run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void supportedTypes_causeNoWarning(CapturedOutput log) {
    application()
        .withBean(Finished.class)
        .run(context -> assertThat(context.getBean(Finished.class).generic("a")).isEqualTo("a"));

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void resultOfAGenericMethod_causesOneWarning(CapturedOutput log) {
    Future<String> work = Promise.<String>apply().future();

    application()
        .withBean(Finished.class)
        .run(context -> {
          assertThat(context.getBean(Finished.class).generic(work)).isSameAs(work);
          assertThat(context.getBean(Finished.class).generic(work)).isSameAs(work);
        });

    assertThat(log.getAll())
        .containsOnlyOnce("Finished.generic: it returns scala.concurrent.Future, " + WARNING);
  }
}
