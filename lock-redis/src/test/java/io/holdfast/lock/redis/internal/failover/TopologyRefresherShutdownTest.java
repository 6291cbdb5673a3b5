package io.holdfast.lock.redis.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.Topology;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.event.ClusterTopologyChangedEvent;
import io.lettuce.core.event.DefaultEventBus;
import io.lettuce.core.event.EventBus;
import io.lettuce.core.resource.ClientResources;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** An application that shuts down its Lettuce resources before it closes the lock client. */
class TopologyRefresherShutdownTest {

  @AutoClose private final ClusterTopology cluster = Topology.cluster(1, 0);

  /** Has resources of its own, so that its connection publishes no events to the refresher. */
  @AutoClose
  private final RedisClusterClient connector = RedisClusterClient.create(cluster.uris().get(0));

  @Test
  void event_afterTheShutdown_logsNoError() throws Exception {
    ClientResources resources = ClientResources.create();
    TopologyRefresher topology = refresher(resources);
    resources.shutdown(0, 10, TimeUnit.SECONDS).get();

    try (ExpectedErrors errors = ExpectedErrors.with("onErrorDropped")) {
      resources.eventBus().publish(new ClusterTopologyChangedEvent(List.of(), List.of()));

      assertThat(errors.messages()).isEmpty();
    } finally {
      topology.close();
    }
  }

  @Test
  void event_duringClose_logsNoError() throws Exception {
    AtomicReference<TopologyRefresher> topology = new AtomicReference<>();
    Runnable close = () -> Optional.ofNullable(topology.get()).ifPresent(TopologyRefresher::close);
    EventBus events = new DefaultEventBus(new RacingScheduler(close));
    ClientResources resources = ClientResources.builder().eventBus(events).build();
    topology.set(refresher(resources));

    try (ExpectedErrors errors = ExpectedErrors.with("onErrorDropped")) {
      events.publish(new ClusterTopologyChangedEvent(List.of(), List.of()));

      assertThat(errors.messages()).isEmpty();
    } finally {
      resources.shutdown(0, 10, TimeUnit.SECONDS).get();
    }
  }

  /** Its client never connects, so it has nothing to close. */
  private TopologyRefresher refresher(ClientResources resources) {
    return new TopologyRefresher(
        RedisClusterClient.create(resources, "redis://unused"), connector.connect());
  }

  /** Runs an action between an event's arrival and the scheduling of its delivery. */
  private record RacingScheduler(Runnable action) implements Scheduler {

    @Override
    public Disposable schedule(Runnable task) {
      throw new UnsupportedOperationException("events are delivered by workers");
    }

    @Override
    public Worker createWorker() {
      Worker worker = Schedulers.immediate().createWorker();
      return new Worker() {
        @Override
        public Disposable schedule(Runnable task) {
          action.run();
          return worker.schedule(task);
        }

        @Override
        public void dispose() {
          worker.dispose();
        }
      };
    }
  }
}
