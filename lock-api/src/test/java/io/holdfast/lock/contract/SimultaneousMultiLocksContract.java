package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Multi-locks that race for free mutexes. On a quorum, all of them can be refused. */
public abstract class SimultaneousMultiLocksContract extends ContractKit {

  @Test
  void tryAcquire_twiceAtOnceForTheSameNames_hasOneWinner() {
    List<LockClient> clients = List.of(client(), client());
    for (int round = 0; round < 20; round++) {
      String prefix = name + ":" + round + ":";
      List<String> names = IntStream.range(0, 100).mapToObj(i -> prefix + i).toList();

      var calls =
          clients.stream()
              .map(client -> client.multiLock(names, HELD_FOR_AN_HOUR))
              .map(lock -> lock.tryAcquireAsync(Duration.ZERO).toCompletableFuture())
              .toList();

      List<Lease> granted = calls.stream().flatMap(call -> call.join().stream()).toList();
      assertThat(granted).hasSize(1);
      granted.forEach(Lease::release);
    }
  }
}
