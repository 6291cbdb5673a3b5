package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Multi-locks that race for free mutexes. On a quorum, all of them can be refused. */
public abstract class SimultaneousMultiLocksContract extends ContractKit {

  @ParameterizedTest
  @CsvSource({"100, 0", "8, 1"})
  void tryAcquire_twiceAtOnceForTheSameOrAFewOverlappingNames_hasOneWinner(int count, int shift) {
    List<LockClient> clients = List.of(client(), client());
    for (int round = 0; round < 20; round++) {
      String prefix = name + ":" + round + ":";
      List<String> names =
          IntStream.range(100, 100 + count + shift).mapToObj(i -> prefix + i).toList();

      var calls =
          Stream.of(
                  clients.get(0).multiLock(names.subList(0, count), HELD_FOR_AN_HOUR),
                  clients.get(1).multiLock(names.subList(shift, count + shift), HELD_FOR_AN_HOUR))
              .map(lock -> lock.tryAcquireAsync(Duration.ZERO).toCompletableFuture())
              .toList();

      List<Lease> granted = calls.stream().flatMap(call -> call.join().stream()).toList();
      assertThat(granted).hasSize(1);
      granted.forEach(Lease::release);
    }
  }
}
