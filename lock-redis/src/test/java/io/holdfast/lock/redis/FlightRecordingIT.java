package io.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.server.embedded.InMemoryRedis;
import java.nio.file.Path;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A client appears in flight recordings without any configuration. */
@ExtendWith(RedisWarmUp.class)
@Tag("ci")
class FlightRecordingIT {

  @TempDir private Path folder;

  private static LockClient connect(InMemoryRedis redis, String owner) {
    return RedisContract.patient().uri(redis.uri()).owner(owner).connect();
  }

  @Test
  void refusedAcquisition_isRecordedWithItsHolder() throws Exception {
    Path file = folder.resolve("recording.jfr");
    try (InMemoryRedis redis = InMemoryRedis.start();
        LockClient first = connect(redis, "shop-1");
        LockClient second = connect(redis, "shop-2");
        Lease lease = first.lock("order:42").acquire();
        Recording recording = new Recording()) {
      recording.enable("holdfast.LockWait").withoutThreshold();
      recording.start();
      assertThat(second.lock("order:42").tryAcquire()).isEmpty();
      recording.stop();
      recording.dump(file);
      assertThat(lease.isHeld()).isTrue();
    }

    List<RecordedEvent> waits =
        RecordingFile.readAllEvents(file).stream()
            .filter(event -> event.getEventType().getName().equals("holdfast.LockWait"))
            .filter(event -> event.getString("owner").equals("shop-2"))
            .toList();
    assertThat(waits).hasSize(1);
    assertThat(waits.get(0).getString("holder")).isEqualTo("shop-1");
    assertThat(waits.get(0).getString("outcome")).isEqualTo("taken");
  }
}
