package io.holdfast.lock.redlock;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TcpLink;
import io.holdfast.lock.redis.testing.TestServer.OnReal;
import io.holdfast.server.testing.RealRedis;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** A server of another deployment gets the address of a master, and knows none of its leases. */
@DisplayName("[real] A reassigned address in a quorum")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class ReassignedMasterIT extends ServerFixture implements OnReal {

  private static String withPassword(int port, String password) {
    RawRedis.at(port).createUser("app", password);
    return "redis://app:" + password + "@127.0.0.1:" + port;
  }

  @Test
  void stranger_withAnotherPassword_doesNotVote() throws Exception {
    RealRedis stranger = closed(RealRedis.start());
    RawRedis.at(stranger.port()).createUser("app", "theirs");
    TcpLink link = closed(new TcpLink(closed(RealRedis.start()).port()));
    List<String> uris =
        Stream.of(link.port(), server.port(), closed(RealRedis.start()).port())
            .map(port -> withPassword(port, "ours"))
            .toList();
    LockClient client =
        closed(RedLocks.builder().uris(uris).delayedRestart(DelayedRestart.NO_NODE).connect());

    link.reassign(stranger.port());
    server.kill();

    inTime()
        .untilAsserted(() ->
            assertThatThrownBy(client.lock(NAME)::tryAcquire)
                .isInstanceOf(LockUnavailableException.class)
                .hasMessageContaining("WRONGPASS"));
    assertThat(RawRedis.at(stranger.port()).command("DBSIZE")).isEqualTo(":0\r\n");
  }
}
