package io.holdfast.lock.redlock;

import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Three simulated masters, with requests for the read-write lock and the semaphore "x". */
abstract class SharedLocksFixture {

  static final Duration SOON = Duration.ofMillis(10);
  static final Duration LEASE = Duration.ofSeconds(30);
  static final LockKind PERMIT = LockKind.permits(1, 2);

  final Masters masters = new Masters(3).withLeaseLimit();
  final Masters.Client client = masters.client();
  final NodeCommands commands = client.context().commands();

  <T> T soon(CompletionStage<T> stage) {
    return masters.within(SOON, stage);
  }

  /** Runs a script on the first master. */
  List<Long> send(ScriptCall call) {
    return soon(call.sendTo(client.link(0)));
  }

  static Attempt attempt(LockKind kind, String token, int number, Integer... slots) {
    Attempt attempt = new Attempt(new LeaseKey("x", kind, token, LEASE, LEASE), number);
    attempt.chooseSlots(List.of(slots));
    return attempt;
  }

  /** Returns whether the first master grants its vote. */
  boolean vote(Attempt attempt) {
    return send(commands.vote(attempt, 0)).get(0) == 1;
  }

  /** Runs a command on a master, and returns the strings of its reply. */
  List<String> strings(int master, String... command) {
    return masters
        .servers
        .get(master)
        .command(command)
        .lines()
        .filter(line -> !line.matches("[*$]-?\\d+"))
        .toList();
  }
}
