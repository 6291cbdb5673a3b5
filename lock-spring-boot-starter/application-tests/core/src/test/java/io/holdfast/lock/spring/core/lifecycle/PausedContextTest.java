package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.testkit.LeaderWork;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Since Spring 7, the test framework pauses a cached context while tests use another one. Older
 * versions can only stop a context.
 */
@Tag("ci")
class PausedContextTest extends LockFixture {

  /** Has a locked method. */
  static class Shop {

    @DistributedLock("paused")
    public boolean isLocked() {
      return !isFree("paused");
    }
  }

  private static void pause(ConfigurableApplicationContext context) {
    if (SpringBootVersion.getVersion().startsWith("3.")) {
      context.stop();
    } else {
      context.pause();
    }
  }

  private static void restart(ConfigurableApplicationContext context) {
    if (SpringBootVersion.getVersion().startsWith("3.")) {
      context.start();
    } else {
      context.restart();
    }
  }

  @Test
  void lockedMethod_afterARestart_holdsItsLock() {
    withRedisOfBoot(bare(), redis().port())
        .withBean(Shop.class)
        .run(context -> {
          pause(context.getSourceApplicationContext());
          restart(context.getSourceApplicationContext());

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

          pause(context.getSourceApplicationContext());
          assertThat(rival().election("paused").leader()).isEmpty();
          restart(context.getSourceApplicationContext());

          work.awaitTerm(2);
        });
  }
}
