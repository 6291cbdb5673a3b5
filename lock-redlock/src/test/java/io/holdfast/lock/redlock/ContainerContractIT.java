package io.holdfast.lock.redlock;

import io.holdfast.server.testing.RedisContainer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** The lock contract on three masters in containers. */
@DisplayName("[container] on three masters")
@EnabledIf("io.holdfast.server.testing.RedisContainer#isAvailable")
@Tag("slow")
@ExtendWith(QuorumWarmUp.class)
class ContainerContractIT extends OnMasters {

  private final List<RedisContainer> containers =
      Stream.generate(() -> closedAfterAll(RedisContainer.start())).limit(3).toList();

  @Override
  List<String> uris() {
    return containers.stream().map(RedisContainer::uri).toList();
  }
}
