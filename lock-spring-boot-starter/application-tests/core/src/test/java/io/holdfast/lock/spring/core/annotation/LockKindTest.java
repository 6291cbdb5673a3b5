package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Methods that use other locks than a single mutex. */
@Tag("ci")
class LockKindTest extends LockFixture {

  /** Holds its lock until the given stage completes. */
  static class Library {

    @DistributedLock(name = "book", kind = LockKind.READ, waitTime = "0s")
    public CompletableFuture<String> read(CompletableFuture<String> until) {
      return until;
    }

    @DistributedLock(name = "book", kind = LockKind.WRITE, waitTime = "0s")
    public void write() {}

    @DistributedLock(name = "desk", kind = LockKind.PERMIT, permits = 2, waitTime = "0s")
    public CompletableFuture<String> sit(CompletableFuture<String> until) {
      return until;
    }

    @DistributedLock(
        name = "shelf",
        key = {"#{#a}", "#{#b}"},
        waitTime = "0s")
    public boolean bothAreFree(String a, String b) {
      return isFree("shelf:" + a) || isFree("shelf:" + b);
    }

    @DistributedLock(name = "shelf", key = "#{#all}", waitTime = "0s")
    public boolean anyIsFree(List<Integer> all) {
      return all.stream().anyMatch(each -> isFree("shelf:" + each));
    }

    @DistributedLock(name = "shelf", key = "#{#all}", waitTime = "0s")
    public boolean anyOfSeveralIsFree(int... all) {
      return Arrays.stream(all).anyMatch(each -> isFree("shelf:" + each));
    }
  }

  private static void inLibrary(Consumer<Library> what) {
    application()
        .withBean(Library.class)
        .run(context -> what.accept(context.getBean(Library.class)));
  }

  @Test
  void readers_shareTheLock() {
    inLibrary(library -> {
      CompletableFuture<String> until = new CompletableFuture<>();
      CompletableFuture<String> first = library.read(until);
      CompletableFuture<String> second = library.read(until);
      until.complete("read");
      assertThat(first.join() + second.join()).isEqualTo("readread");
    });
  }

  @Test
  void reader_excludesAWriter() {
    inLibrary(library -> {
      CompletableFuture<String> until = new CompletableFuture<>();
      CompletableFuture<String> reader = library.read(until);
      assertThat(CompletableFuture.supplyAsync(() -> catchThrowable(library::write)).join())
          .isInstanceOf(LockTimeoutException.class);
      until.complete("read");
      reader.join();
      library.write();
    });
  }

  @Test
  void permits_areLimitedToTheDeclaredNumber() {
    inLibrary(library -> {
      CompletableFuture<String> until = new CompletableFuture<>();
      CompletableFuture<String> first = library.sit(until);
      CompletableFuture<String> second = library.sit(until);
      CompletableFuture<String> third = library.sit(until);
      assertThat(catchThrowable(third::join)).hasCauseInstanceOf(LockTimeoutException.class);
      until.complete("sat");
      assertThat(first.join() + second.join()).isEqualTo("satsat");
    });
  }

  @Test
  void severalKeys_areAllHeld() {
    inLibrary(library -> assertThat(library.bothAreFree("1", "2")).isFalse());
  }

  @Test
  void severalKeys_withOneTaken_releaseTheOthers() {
    inLibrary(library -> {
      try (Lease elsewhere = holdElsewhere("shelf:2")) {
        assertThat(elsewhere.isHeld()).isTrue();
        assertThat(catchThrowable(() -> library.bothAreFree("1", "2")))
            .isInstanceOf(LockTimeoutException.class);
        Awaitility.await().until(() -> isFree("shelf:1"));
      }
    });
  }

  @Test
  void collectionAsKey_locksEachElement() {
    inLibrary(library -> assertThat(library.anyIsFree(List.of(3, 1, 2, 1))).isFalse());
  }

  @Test
  void arrayAsKey_locksEachElement() {
    inLibrary(library -> assertThat(library.anyOfSeveralIsFree(3, 1, 2)).isFalse());
  }

  @Test
  void emptyCollectionAsKey_isRejected() {
    inLibrary(library ->
        assertThatIllegalArgumentException()
            .isThrownBy(() -> library.anyIsFree(List.of()))
            .withMessageContaining("nothing to lock"));
  }
}
