package io.holdfast.examples.documents;

import io.holdfast.examples.documents.GuideCode.Bank;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.spring.DistributedLock;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.transaction.annotation.Transactional;

/** Takes the guide's locked transaction through the ways in which a quorum can fail. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class QuorumIT {

  private static TwoInstancesFixture instances;

  static class FencedBank {
    @Autowired Work work;

    @Transactional
    @DistributedLock(name = "wallet", key = "#{#id}", fenced = true)
    public void deposit(long id) {
      work.run();
    }
  }

  @BeforeAll
  static void start() {
    instances = TwoInstancesFixture.onAQuorum(Bank.class, FencedBank.class);
  }

  @AfterAll
  static void stop() {
    instances.close();
  }

  @Test
  void lockedTransaction_commitsBesideAnotherHolderOnlyAfterAnUnnoticedLoss() {
    instances.assertOutcomes(
        instance -> instance.getBean(Bank.class).deposit(42),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | LeaseLostException       | 2    | 1
        LOSS_UNNOTICED | none                     | 2    | 2
        THROWS         | IllegalStateException    | 1    | 0
        REPEATED       | none                     | 2    | 2
        STOP           | none                     | 1    | 1
        CRASH          | none                     | 2    | 1
        """);
  }

  @Test
  void fencedTransaction_afterAllMastersHaveLostTheirData_isRejected() {
    instances.assertOutcome(
        instance -> instance.getBean(FencedBank.class).deposit(42),
        "LOSS_UNNOTICED | StaleFencingTokenException | 2 | 1");
  }
}
