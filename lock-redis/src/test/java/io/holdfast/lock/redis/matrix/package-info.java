/**
 * The failover matrix: each failover and each planned procedure, for each way in which an
 * application names its Redis.
 *
 * <p>A situation is a test in a subclass of {@code MatrixFixture}. It gets its clients from {@code
 * settings()}, and so runs once for each {@code Way}. This module has two ways: a URI, and the
 * application's own Lettuce client. The starter's module {@code application-tests/failover} runs
 * the same classes with Spring's settings for Lettuce and Jedis, and {@code failover-oldest} does
 * that on the oldest Spring Boot.
 *
 * <p>{@code MasterDiscoveryIT} always runs in all ways. The other classes do so with {@code -Pall},
 * and otherwise with a URI only.
 */
@NullMarked
package io.holdfast.lock.redis.matrix;

import org.jspecify.annotations.NullMarked;
