package io.holdfast.lock.engine.election;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Leader;
import io.holdfast.lock.LeaderElection.Observation;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.spi.ClientRuntime;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.testkit.MemoryBackend;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Changes of the leader while the callback threads are busy. */
class LeaderObservationTest {

  private final EngineFixture fixture = new EngineFixture();
  private final Queue<Runnable> callbacks = new ArrayDeque<>();
  private final DefaultLockClient client =
      DefaultLockClient.create(
          new MemoryBackend(fixture.store), LockOptions.defaults(), new BusyCallbackThreads());
  private final List<Optional<Leader>> observed = new ArrayList<>();
  private final Observation observation = client.election(NAME).observe(observed::add);

  /** Queues callbacks until the test runs them. */
  private final class BusyCallbackThreads implements ClientRuntime {

    @Override
    public TimeSource time() {
      return fixture.runtime;
    }

    @Override
    public Executor callbackExecutor() {
      return callbacks::add;
    }

    @Override
    public RandomGenerator random() {
      return fixture.runtime.random();
    }

    @Override
    public void close() {}
  }

  private void electAnotherLeader() {
    assertThat(fixture.other.election(NAME).campaign(lease -> {}).term()).isPresent();
  }

  @Test
  void changes_areReportedInOrder_byOneCallback() {
    electAnotherLeader();

    assertThat(callbacks).hasSize(1);
    callbacks.remove().run();

    assertThat(observed).hasSize(2).first().isEqualTo(Optional.empty());
    assertThat(observed.get(1)).isPresent();
  }

  @Test
  void change_beforeTheObservationWasClosed_isNotReportedAfterwards() {
    observation.close();

    callbacks.remove().run();

    assertThat(observed).isEmpty();
  }
}
