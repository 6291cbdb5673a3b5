package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.testkit.LeaderWork;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The test framework pauses a cached context while tests use another one. */
@Tag("ci")
class PausedContextTest extends LockFixture {

  /** Has a locked method. */
  static class Shop {

    @DistributedLock("paused")
    public boolean isLocked() {
      return !isFree("paused");
    }
  }

  @Test
  void lockedMethod_afterARestart_holdsItsLock() {
    withRedisOfBoot(bare(), redis().port())
        .withBean(Shop.class)
        .run(context -> {
          context.getSourceApplicationContext().pause();
          context.getSourceApplicationContext().restart();

          assertThat(context.getBean(Shop.class).isLocked()).isTrue();
        });
  }

  @Test
  void leader_leavesItsElectionUntilTheRestart() {
    LeaderWork work = new LeaderWork();
    work.finish();
    application()
        .run(context -> {
          context.getBean(LockClient.class).election("paused").lead(work);
          work.awaitTerm(1);

          context.getSourceApplicationContext().pause();
          assertThat(rival().election("paused").leader()).isEmpty();
          context.getSourceApplicationContext().restart();

          work.awaitTerm(2);
        });
  }
}
