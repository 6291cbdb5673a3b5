package io.holdfast.lock.spring.libraries;

import io.holdfast.lock.spring.DistributedJob;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.scheduling.annotation.Scheduled;

/** Code from docs/frameworks.md about caches and Modulith. */
final class FrameworksCode {

  private FrameworksCode() {}

  static class Caching {

    @Bean
    RedisCacheManager cacheManager(RedisConnectionFactory connections) {
      RedisCacheWriter writer = RedisCacheWriter.create(connections, it -> it.immediateWrites());
      return RedisCacheManager.builder(writer).build();
    }
  }

  static class Resubmission {

    private final IncompleteEventPublications publications;

    Resubmission(IncompleteEventPublications publications) {
      this.publications = publications;
    }

    @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.MINUTES)
    @DistributedJob(name = "resubmit-events", maxHold = "10m")
    public void resubmitEvents() {
      publications.resubmitIncompletePublicationsOlderThan(Duration.ofMinutes(10));
    }
  }
}
