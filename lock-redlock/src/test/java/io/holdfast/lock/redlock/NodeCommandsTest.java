package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.RedisScript;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class NodeCommandsTest {

  /** Otherwise a client that closes would not reset a socket that still has a vote to deliver. */
  @Test
  void vote_countsAsAnAcquisitionForTheConnection() throws ReflectiveOperationException {
    Method mayGrant =
        Class.forName("io.holdfast.lock.redis.internal.connection.ScriptCommand")
            .getDeclaredMethod("mayGrant", RedisScript.class);
    mayGrant.setAccessible(true);

    assertThat(mayGrant.invoke(null, NodeCommands.VOTE)).isEqualTo(true);
  }
}
