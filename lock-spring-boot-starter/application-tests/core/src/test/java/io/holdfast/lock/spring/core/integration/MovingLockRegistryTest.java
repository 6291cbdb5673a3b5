package io.holdfast.lock.spring.core.integration;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.core.LockFixture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;

/** The adapter on a moving client, beside an old one. */
@Tag("slow")
@DisplayName("LockRegistry during a move [embedded]")
class MovingLockRegistryTest extends EmbeddedLockRegistryTest {

  @Override
  LockClient connect() {
    return LockFixture.connectMoving(uri());
  }
}
