package io.holdfast.lock.engine.locks;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.SystemRuntime;
import io.holdfast.lock.testkit.Logback;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.RealTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.slf4j.Marker;

/** Two clients with real threads, and the warnings about one lock name. */
@Tag("ci")
abstract class StopFixture {

  static final Duration HOUR = RealTime.OUTLASTS_WAITS;
  static final Duration PATIENCE = Duration.ofMinutes(1);

  final String name = UUID.randomUUID().toString();
  final ExecutorService threads = Executors.newCachedThreadPool();
  private final SystemRuntime clock = SystemRuntime.start("store");
  final MemoryBackend.Store store = new MemoryBackend.Store(clock.time());
  final LockClient client = newClient();
  final LockClient other = newClient();
  final List<String> warnings = new CopyOnWriteArrayList<>();

  private final LoggerContext loggers = Logback.context();
  private final TurboFilter collector =
      new TurboFilter() {
        @Override
        public FilterReply decide(
            Marker marker,
            Logger logger,
            Level level,
            String format,
            Object[] values,
            Throwable e) {
          if (level.isGreaterOrEqual(Level.WARN) && Arrays.toString(values).contains(name)) {
            warnings.add(format);
          }
          return FilterReply.NEUTRAL;
        }
      };

  private LockClient newClient() {
    return DefaultLockClient.create(
        MemoryBackend.withTracking(store).patient(),
        LockOptions.builder().leaseTime(HOUR).waitTime(HOUR).build(),
        SystemRuntime.start("stop"));
  }

  @BeforeEach
  void collectWarnings() {
    loggers.addTurboFilter(collector);
  }

  @AfterEach
  void closeAll() {
    loggers.getTurboFilterList().remove(collector);
    threads.shutdownNow();
    client.shutdown(Duration.ZERO);
    other.close();
    clock.close();
  }
}
