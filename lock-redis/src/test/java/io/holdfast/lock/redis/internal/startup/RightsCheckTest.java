package io.holdfast.lock.redis.internal.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.redis.Hazard;
import io.holdfast.lock.redis.testing.ScriptedNode;
import io.holdfast.lock.spi.BackendException;
import io.holdfast.lock.testkit.BusyMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * How failures of the check are handled. {@link ConnectFailuresIT} tests the permissions that a
 * real server reports.
 */
@ExtendWith(BusyMachine.class)
class RightsCheckTest {

  private final ScriptedNode node = new ScriptedNode(new ArrayList<>());

  private CompletableFuture<List<Hazard>> checkFailingWith(RuntimeException failure) {
    CompletableFuture<List<Hazard>> check =
        CompletableFuture.supplyAsync(
            () -> RightsCheck.hazards(node, new String[] {"holdfast:{job}"}, "inbox"));
    await().until(() -> !node.runs.isEmpty());
    node.last().reply().completeExceptionally(failure);
    return check;
  }

  @Test
  void transientFailure_reportsNoHazard() {
    assertThat(checkFailingWith(BackendException.transientFailure("it is loading", null)).join())
        .isEmpty();
  }

  @Test
  void unexpectedFailure_reportsNoHazard() {
    assertThat(checkFailingWith(new IllegalStateException("no")).join()).isEmpty();
  }

  @Test
  void permanentFailure_isThrown() {
    BackendException refusal = BackendException.permanentFailure("NOPERM", null);

    assertThat(checkFailingWith(refusal))
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableThat()
        .withCause(refusal);
  }
}
