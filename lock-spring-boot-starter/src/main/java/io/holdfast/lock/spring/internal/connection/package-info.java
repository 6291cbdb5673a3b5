/**
 * Finds the address, credentials and TLS settings of the Redis for locks. Uses no other internal
 * package. Unless {@code holdfast.lock.*} names a Redis, the package {@code autoconfigure} chooses
 * one of these sources:
 *
 * <ul>
 *   <li>{@code ApplicationRedis} and {@code ApplicationRedisConnector}: the application's Lettuce
 *       connection factory. Only these two classes need Spring Data Redis.
 *   <li>{@code BootRedisDetails}: Spring Boot's connection details, if the application's factory is
 *       that of Jedis or Redisson.
 * </ul>
 */
@NullMarked
package io.holdfast.lock.spring.internal.connection;

import org.jspecify.annotations.NullMarked;
