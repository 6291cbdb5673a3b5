package io.holdfast.lock.redis.lua;

import static io.holdfast.lock.redis.lua.Request.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spi.JobReply;
import io.holdfast.lock.spi.JobUpdate;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The record of a scheduled job is replaced only by a client that has read it. */
class JobUpdateTest extends ScriptFixture {

  private static final String RECORD = "holdfast:{job}:job";

  JobUpdateTest() {
    super(LockKind.MUTEX);
  }

  @Test
  void read_reportsTheClock_andStoresNothing() {
    assertThat(read()).isEqualTo(new JobReply("", redis.clockMicros() / 1_000, false, "a"));
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void read_reportsWhetherTheJobIsLocked() {
    update("", "first", 5_000);
    assertThat(read().locked()).isFalse();

    hold(b);

    assertThat(read().locked()).isTrue();
  }

  @Test
  void update_ofTheExpectedRecord_replacesIt() {
    assertThat(update("", "first", 5_000)).isEqualTo("first");
    assertThat(update("first", "second", 40_000)).isEqualTo("second");

    assertThat(read().record()).isEqualTo("second");
    assertThat(ttl(RECORD)).isEqualTo(40_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "fir", "other"})
  void update_ofAnotherRecord_changesNothing(String expected) {
    update("", "first", 5_000);

    assertThat(update(expected, "second", 40_000)).isEqualTo("first");
    assertThat(read().record()).isEqualTo("first");
    assertThat(ttl(RECORD)).isEqualTo(5_000);
  }

  @Test
  void update_ofAMissingRecord_storesNothing() {
    assertThat(update("first", "second", 5_000)).isEmpty();
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void update_neverShortensTheLifetime() {
    long year = Duration.ofDays(365).toMillis();
    update("", "first", year);

    update("first", "second", 5_000);

    assertThat(ttl(RECORD)).isEqualTo(year);
  }

  @Test
  void update_thatCannotBeStored_fails() {
    redis.fillMemory();

    assertThatThrownBy(() -> update("", "first", 5_000)).hasMessageContaining("OOM");
  }

  private JobReply read() {
    return result(synchronizers(a).job(NAME, null));
  }

  private String update(String expected, String replacement, long keptMillis) {
    JobUpdate update = new JobUpdate(expected, replacement, Duration.ofMillis(keptMillis));
    return result(synchronizers(a).job(NAME, update)).record();
  }
}
