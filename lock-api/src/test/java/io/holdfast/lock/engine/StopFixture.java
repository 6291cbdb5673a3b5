package io.holdfast.lock.engine;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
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
public abstract class StopFixture {

  protected static final Duration HOUR = RealTime.OUTLASTS_WAITS;
  protected static final Duration PATIENCE = Duration.ofMinutes(1);

  protected final String name = UUID.randomUUID().toString();
  protected final ExecutorService threads = Executors.newCachedThreadPool();
  private final SystemRuntime clock = SystemRuntime.start("store");
  protected final MemoryBackend.Store store = new MemoryBackend.Store(clock.time());
  protected final LockClient client = newClient();
  protected final LockClient other = newClient();
  protected final List<String> warnings = new CopyOnWriteArrayList<>();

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
  protected void collectWarnings() {
    loggers.addTurboFilter(collector);
  }

  @AfterEach
  protected void closeAll() {
    loggers.getTurboFilterList().remove(collector);
    threads.shutdownNow();
    client.shutdown(Duration.ZERO);
    other.close();
    clock.close();
  }
}
