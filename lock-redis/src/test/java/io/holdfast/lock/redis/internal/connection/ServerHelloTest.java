package io.holdfast.lock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ServerHelloTest {

  @Test
  void parse_ofHello_returnsRoleModeAndProtocol() {
    ServerHello hello =
        ServerHello.parse(List.of("proto", "2", "mode", "cluster", "role", "replica"));

    assertThat(hello).isEqualTo(new ServerHello(true, "cluster", false));
    assertThat(hello.isClustered()).isTrue();
  }

  @Test
  void parse_ofSlaveRole_isReplica() {
    assertThat(ServerHello.parse(List.of("role", "slave")).isReplica()).isTrue();
  }

  @Test
  void activeReplicaOfKeyDb_isReplica() {
    assertThat(ServerHello.parse(List.of("role", "active-replica")).isReplica()).isTrue();
    assertThat(ServerHello.parseInfo("role:active-replica\r\n").isReplica()).isTrue();
  }

  @Test
  void parse_ofSentinelMode_isSentinel() {
    assertThat(ServerHello.parse(List.of("mode", "sentinel")).isSentinel()).isTrue();
  }

  @Test
  void parse_ofTruncatedReply_returnsDefaults() {
    assertThat(ServerHello.parse(List.of("role"))).isEqualTo(new ServerHello(false, "", true));
  }

  @Test
  void parseInfo_ofRedisAndValkey_returnsMode() {
    assertThat(ServerHello.parseInfo("redis_mode:cluster\r\nrole:slave\r\n"))
        .isEqualTo(new ServerHello(true, "cluster", false));
    assertThat(ServerHello.parseInfo("server_mode:cluster\r\nrole:master\r\n"))
        .isEqualTo(new ServerHello(false, "cluster", false));
  }
}
