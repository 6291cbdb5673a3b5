package io.holdfast.examples.jobslab;

import io.holdfast.examples.launch.RedisProcess;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import java.nio.file.Path;
import java.util.List;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Sets up scheduling, Holdfast and ShedLock in a process of the lab. */
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "14s")
@ImportAutoConfiguration({
  TaskSchedulingAutoConfiguration.class,
  LockAutoConfiguration.class,
  LockAnnotationAutoConfiguration.class
})
class Libraries {

  /** Returns the command that starts an application with this configuration. */
  static List<String> command(Class<?> application, RedisProcess redis) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-Xmx96m",
        "-cp",
        System.getProperty("java.class.path"),
        application.getName(),
        "--port=" + redis.port(),
        "--holdfast.lock.mistakes=fail",
        "--holdfast.lock.redis.request-timeout=10s",
        "--holdfast.lock.redis.connect-timeout=60s",
        "--holdfast.lock.key-prefix=holdfast",
        "--holdfast.lock.redis.uri=redis://" + redis.address(),
        "--spring.task.scheduling.pool.size=6",
        "--spring.main.banner-mode=off");
  }

  @Bean
  LettuceConnectionFactory redis(Environment environment) {
    return new LettuceConnectionFactory(
        "127.0.0.1", environment.getRequiredProperty("port", Integer.class));
  }

  @Bean
  LockProvider shedLock(LettuceConnectionFactory redis) {
    return new RedisLockProvider(redis);
  }
}
