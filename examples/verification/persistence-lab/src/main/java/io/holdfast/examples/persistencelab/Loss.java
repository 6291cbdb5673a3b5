package io.holdfast.examples.persistencelab;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The data that a server lost when it was killed under load.
 *
 * @param policy its persistence policy
 * @param acknowledged the number of acknowledged writes
 * @param lost how many of them were lost
 * @param restart the time from its start to its first answer
 * @param bytes the size of its files
 */
record Loss(Policy policy, long acknowledged, long lost, Duration restart, long bytes) {

  static Loss of(Policy policy, Path dir, Arguments arguments) throws InterruptedException {
    try (ServerProcess server = new ServerProcess(dir, policy.directives())) {
      WriteLoad load = new WriteLoad(server, arguments.clients(), arguments.time());
      server.restart();
      return new Loss(
          policy, load.acknowledged(), load.lost(server), server.startTime(), server.bytes());
    }
  }

  /** Whether no more was lost than the policy allows when a process is killed. */
  boolean isAllowed() {
    return switch (policy) {
      case AOF_ALWAYS, AOF_NO -> lost == 0;
      default -> true;
    };
  }
}
