package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redlock.DelayedRestart;
import io.holdfast.lock.redlock.RedLocks;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The warnings of a service that moves to a quorum, and the advice that they give. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class QuorumWarningsTest extends LockFixture {

  private final List<InMemoryRedis> masters =
      Stream.generate(InMemoryRedis::start).limit(3).toList();
  private final List<String> uris = masters.stream().map(InMemoryRedis::uri).toList();
  private final ApplicationContextRunner onQuorum =
      bare()
          .withPropertyValues(
              "holdfast.lock.redlock.nodes=" + String.join(",", uris),
              "holdfast.lock.redlock.delayed-restart=no-node");

  static class Shop {
    @DistributedLock(name = "long", leaseTime = "20h")
    public void longLease() {}

    @DistributedLock(name = "many", kind = LockKind.PERMIT, permits = 10_001)
    public void manyPermits() {}

    @DistributedLock(name = "read", kind = LockKind.READ)
    public void read(Runnable work) {
      work.run();
    }
  }

  static class Reports {
    @DistributedLock(name = "report", leaseTime = "20h", client = "single")
    public void report(Runnable work) {
      work.run();
    }
  }

  @AfterEach
  void stopMasters() {
    masters.forEach(InMemoryRedis::close);
  }

  private static List<String> warnings(CapturedOutput output) {
    return output
        .getAll()
        .lines()
        .filter(line -> line.contains("will fail on the quorum"))
        .toList();
  }

  @Test
  void annotationsBeyondTheLimits_areNamedAtStartup(CapturedOutput output) {
    onQuorum.withBean(Shop.class).run(context -> assertThat(context).hasNotFailed());

    assertThat(warnings(output))
        .satisfiesExactlyInAnyOrder(
            line -> assertThat(line).contains("longLease", "longestLeaseTime", "was 20 h"),
            line -> assertThat(line).contains("manyPermits", "at most 10000"));
  }

  @Test
  void longLease_afterTheLimitWasRaised_isGranted(CapturedOutput output) {
    onQuorum
        .withBean(Shop.class)
        .withPropertyValues("holdfast.lock.redlock.longest-lease-time=20h")
        .run(context -> context.getBean(Shop.class).longLease());

    assertThat(warnings(output)).noneMatch(line -> line.contains("longLease"));
  }

  @Test
  void ownClient_isSaidToReplaceTheQuorum(CapturedOutput output) {
    onQuorum
        .withBean(LockClient.class, () -> connect(redis().uri()))
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output)
        .contains(
            "redlock.nodes",
            "has replaced the starter's client",
            "do not exclude each other",
            "@Primary")
        .doesNotContain("Remove what");
  }

  @Test
  void ownClient_besideAPrimaryQuorum_hasOnlyTheLocksThatNameIt(CapturedOutput output) {
    LockClient single = connect(redis().uri());
    LockClient quorum =
        RedLocks.builder()
            .uris(uris)
            .longestLeaseTime(Duration.ofHours(12))
            .connectTimeout(Duration.ofMinutes(2))
            .delayedRestart(DelayedRestart.NO_NODE)
            .connect();

    onQuorum
        .withBean("single", LockClient.class, () -> single)
        .withBean("quorum", LockClient.class, () -> quorum, bean -> bean.setPrimary(true))
        .withBean(Shop.class)
        .withBean(Reports.class)
        .run(context -> {
          context
              .getBean(Shop.class)
              .read(() -> assertThat(quorum.admin().localLeases()).hasSize(1));
          context
              .getBean(Reports.class)
              .report(() -> assertThat(single.admin().localLeases()).hasSize(1));
        });

    assertThat(warnings(output)).hasSize(2).allMatch(line -> line.contains("Shop"));
  }
}
