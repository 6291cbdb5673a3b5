package io.holdfast.lock.redlock;

import io.holdfast.lock.redis.testing.StandIn;
import io.holdfast.lock.redis.testing.TestServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** The lock contract on three masters whose scripts may use only declared keys. */
@DisplayName("[real] on masters with declared keys")
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion7")
@ExtendWith(QuorumWarmUp.class)
@Tag("slow")
class DeclaredKeysContractIT extends OnMasters {

  private final List<StandIn> masters =
      Stream.generate(() -> StandIn.Service.DECLARED_KEYS_ONLY.start(TestServer::real))
          .limit(3)
          .map(this::closedAfterAll)
          .toList();

  @Override
  List<String> uris() {
    return masters.stream().map(StandIn::uri).toList();
  }
}
