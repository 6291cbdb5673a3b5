package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.script.ScriptArguments;
import org.junit.jupiter.api.Test;

class NodeCommandsTest {

  /** Otherwise a client that closes would not reset a socket that still has a vote to deliver. */
  @Test
  void vote_countsAsAnAcquisitionForTheConnection() {
    assertThat(ScriptArguments.mayGrant(NodeCommands.VOTE)).isTrue();
  }
}
