package io.holdfast.lock.spring.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.internal.method.LockOperation;
import io.holdfast.lock.spring.internal.method.LossPolicy;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SharedLeaseTest {

  private static final LockOperation OPERATION =
      new LockOperation(
          null,
          "",
          null,
          LockKind.MUTEX,
          1,
          null,
          Duration.ZERO,
          false,
          null,
          null,
          null,
          -1,
          false,
          LossPolicy.IGNORE,
          false,
          null,
          false);

  /** The listeners of the lease. */
  private final List<Consumer<LeaseLostException>> listeners = new ArrayList<>();

  private final SharedLease shared =
      new CallRegistry()
          .enter(new LockRequest(null, OPERATION, List.of("a")), false)
          .granted(lease());

  @SuppressWarnings("unchecked") // The type of the parameter of Lease.onLost.
  private Lease lease() {
    return (Lease)
        Proxy.newProxyInstance(
            Lease.class.getClassLoader(),
            new Class<?>[] {Lease.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("state")) {
                return LeaseState.HELD;
              }
              listeners.add((Consumer<LeaseLostException>) arguments[0]);
              return proxy;
            });
  }

  private void lose() {
    listeners.forEach(
        listener -> listener.accept(new LeaseLostException("a", LossReason.EXPIRED, 1, "redis")));
  }

  @Test
  void onLost_ofManyCalls_addsOneListenerToTheLease() {
    for (int i = 0; i < 1_000; i++) {
      shared.onLost(loss -> {}).run();
    }
    assertThat(listeners).hasSize(1);
  }

  @Test
  void onLost_runsTheActionOfEachCall() {
    List<String> lost = new ArrayList<>();
    shared.onLost(loss -> lost.add("first"));
    shared.onLost(loss -> lost.add("second"));
    lose();
    assertThat(lost).containsExactlyInAnyOrder("first", "second");
  }

  @Test
  void onLost_afterTheCallHasEnded_doesNothing() {
    List<String> lost = new ArrayList<>();
    shared.onLost(loss -> lost.add("ended")).run();
    lose();
    assertThat(lost).isEmpty();
  }
}
