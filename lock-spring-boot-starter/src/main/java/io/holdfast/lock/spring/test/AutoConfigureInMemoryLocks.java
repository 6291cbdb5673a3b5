package io.holdfast.lock.spring.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.test.context.TestPropertySource;

/**
 * Annotates a test whose application uses a lock server inside the test's process, even if the
 * address of a Redis is configured. Locks, leases, fencing tokens and timeouts are real; only the
 * server is embedded. Needs {@code io.holdfast:lock-test-server}. The request timeout is 10 s.
 *
 * <p>With {@code @SpringBootTest}, the annotation replaces the Redis server that the locks use.
 * With a test slice, the annotation also adds the lock client.
 *
 * <p>A test can inject the server as an {@code InMemoryRedis}, for example to cause an {@code
 * outage()}. If the application defines a bean of that type, the test gets that bean instead, which
 * the locks do not use.
 *
 * <p>The annotation does not replace a {@code LockClient} bean that the application defines. The
 * test then acquires and releases locks on that bean's Redis, and logs a warning.
 *
 * <p>In a {@code @Transactional} test, a fenced method can join a transaction that has already
 * executed statements, on any database. That transaction does not check the method's token. In a
 * test without a {@code DataSource}, such as a web slice, a fenced method only takes its lock.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ImportAutoConfiguration
@TestPropertySource(
    properties = {
      "holdfast.lock.embedded=true",
      "holdfast.lock.redis.uri=",
      "holdfast.lock.redis.cluster-nodes=",
      "holdfast.lock.redlock.nodes=",
      // A busy build machine may pause for seconds, and the server shares its processors.
      "holdfast.lock.redis.request-timeout=10s",
      "holdfast.lock.redis.connect-timeout=60s"
    })
public @interface AutoConfigureInMemoryLocks {}
