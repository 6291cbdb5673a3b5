package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.ReleaseResult;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A multi-lock with the most names. It takes seconds, so only some deployments run it. */
@Tag("ci")
public abstract class LargeMultiLockContract extends ContractKit {

  @Test
  void acquire_ofTenThousandNames_holdsRenewsAndReleasesEachOfThem() throws Exception {
    List<String> names = IntStream.range(0, 10_000).mapToObj(i -> name + ":" + i).toList();

    try (Lease lease = client().multiLock(names, LONG_WAIT).acquire()) {
      assertThat(lease.parts()).map(Lease::lockName).isEqualTo(names.stream().sorted().toList());
      assertThat(client().lock(names.get(9_999)).tryAcquire()).isEmpty();
      lease.renew(Duration.ofHours(1));
      assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
    }

    try (Lease next = client().multiLock(names, LONG_WAIT).acquire()) {
      assertThat(next.isHeld()).isTrue();
    }
  }
}
