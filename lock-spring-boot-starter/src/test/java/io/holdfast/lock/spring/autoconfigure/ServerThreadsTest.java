package io.holdfast.lock.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/**
 * The servers here have only the getters of the real ones. {@code WebRequestLimitTest} has Tomcat.
 */
class ServerThreadsTest {

  private final MockEnvironment environment = new MockEnvironment();

  record JettyWebServer(Jetty getServer) {}

  record Jetty(Object getThreadPool) {}

  record QueuedThreadPool(int getMaxThreads) {}

  record VirtualThreadPool(int getMaxThreads) {}

  record TomcatWebServer(Tomcat getTomcat) {}

  record Tomcat(Service getService) {}

  record Service(Connector connector) {
    Connector[] findConnectors() {
      return new Connector[] {connector};
    }
  }

  record Connector(Protocol getProtocolHandler) {}

  record Protocol(Executor getExecutor) {}

  record StandardThreadExecutor(int getMaxThreads) implements Executor {
    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }

  private ServerThreads ofJetty(Object pool) {
    return ServerThreads.of(new JettyWebServer(new Jetty(pool)), environment);
  }

  private int ofTomcat(Executor executor) {
    Service service = new Service(new Connector(new Protocol(executor)));
    return ServerThreads.of(new TomcatWebServer(new Tomcat(service)), environment).max();
  }

  @Test
  void jetty_limitsVirtualThreads_onlyWithAPoolOfThem() {
    assertThat(ofJetty(new QueuedThreadPool(50))).isEqualTo(new ServerThreads(50, false));
    assertThat(ofJetty(new VirtualThreadPool(60))).isEqualTo(new ServerThreads(60, true));
    assertThat(ofJetty(new VirtualThreadPool(0)).max()).isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  void sharedExecutorOfTomcat_tellsItsThreads() {
    assertThat(ofTomcat(new StandardThreadExecutor(800))).isEqualTo(800);
  }

  @Test
  @SuppressWarnings("ErroneousThreadPoolConstructorChecker") // Applications have such pools.
  void poolOfTheJdk_growsOnlyWithABoundedQueue() {
    TimeUnit unit = TimeUnit.SECONDS;

    assertThat(ofTomcat(new ThreadPoolExecutor(5, 800, 1, unit, new ArrayBlockingQueue<>(9))))
        .isEqualTo(800);
    assertThat(ofTomcat(new ThreadPoolExecutor(5, 800, 1, unit, new LinkedBlockingQueue<>())))
        .isEqualTo(5);
  }

  @Test
  void executorOfSpring_hasTheSizeOfItsPool() {
    ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
    executor.setCorePoolSize(800);
    executor.initialize();

    assertThat(ofTomcat(executor)).isEqualTo(800);
  }

  @Test
  void unknownExecutor_hasThePropertyOrTheDefault() {
    assertThat(ofTomcat(Runnable::run)).isEqualTo(200);

    environment.setProperty("server.tomcat.threads.max", "30");

    assertThat(ofTomcat(Runnable::run)).isEqualTo(30);
  }

  @Test
  void property_thatIsNotPositive_isIgnoredAsBySpringBoot() {
    environment.setProperty("server.tomcat.threads.max", "0");

    assertThat(ofTomcat(Runnable::run)).isEqualTo(200);
  }

  @Test
  void virtualThread_countsOnlyIfTheServerLimitsIt() {
    Thread virtual = Thread.ofVirtual().unstarted(() -> {});

    assertThat(new ServerThreads(200, false).limits(virtual)).isFalse();
    assertThat(new ServerThreads(200, true).limits(virtual)).isTrue();
  }
}
