package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.server.testing.RespClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No call on a stopped, closed or busy server blocks forever. */
@Tag("ci")
class StoppedServerIT {

  private static final String ENDLESS_SCRIPT = "while true do end";

  private final InMemoryRedis server = InMemoryRedis.start();
  private final RespClient client = RespClient.connect(server.port());

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  @Test
  void isRunning_reflectsStopResumeAndClose() {
    assertThat(server.isRunning()).isTrue();
    server.stop();
    assertThat(server.isRunning()).isFalse();
    server.resume();
    assertThat(server.isRunning()).isTrue();
    server.close();
    assertThat(server.isRunning()).isFalse();
  }

  @Test
  void stop_twice_needsOneResume() {
    server.stop();
    server.stop();
    server.resume();

    assertThat(client.command("PING")).isEqualTo("+PONG\r\n");
  }

  @Test
  void stop_afterClose_doesNothing() {
    server.close();

    server.stop();
    server.resume();

    assertThat(server.isRunning()).isFalse();
  }

  @Test
  void close_whileStopped_closesConnections() {
    server.stop();
    server.stop();

    server.close();

    assertThat(client.reply()).isEmpty();
  }

  @Test
  void advance_whileStopped_expiresKeysAfterResume() {
    client.command("SET", "k", "v", "EX", "60");
    request(client, "BLPOP", "l", "60");
    await().until(() -> server.ask("INFO", "clients").contains("blocked_clients:1"));
    server.stop();

    server.advance(Duration.ofMinutes(2));

    assertThat(client.hasReply()).isFalse();
    server.resume();
    assertThat(client.reply()).isEqualTo("*-1\r\n");
    assertThat(client.command("EXISTS", "k")).isEqualTo(":0\r\n");
  }

  @Test
  void snapshotAndReset_whileStopped_work() {
    client.command("SET", "k", "v");
    server.stop();

    Snapshot snapshot = server.snapshot();
    server.reset();

    server.resume();
    assertThat(snapshot.size()).isEqualTo(1);
    assertThat(client.command("DBSIZE")).isEqualTo(":0\r\n");
  }

  @Test
  void record_whileStopped_recordsCommandsAfterResume() {
    server.stop();
    try (Recording recording = server.record()) {
      server.resume();
      client.command("GET", "k");

      assertThat(recording.commands()).containsExactly(List.of("GET", "k"));
    }
  }

  @Test
  void snapshotAndAdvance_afterClose_stillWork() {
    client.command("SET", "k", "v");
    server.close();

    server.advance(Duration.ofMinutes(1));

    assertThat(server.snapshot().size()).isEqualTo(1);
  }

  @Test
  void stop_duringEndlessScript_stopsAndCloseTerminatesIt() {
    client.command("CONFIG", "SET", "busy-reply-threshold", "10");
    request(client, "EVAL", ENDLESS_SCRIPT, "0");
    awaitBusy();

    server.stop();

    assertThatThrownBy(server::snapshot)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("stopped while it ran a command");
    server.close();
    assertThat(server.isRunning()).isFalse();
  }

  @Test
  void close_whileServerSleeps_doesNotWait() {
    InMemoryRedis sleeping = InMemoryRedis.builder().config("enable-debug-command", "yes").start();
    try (RespClient sleeper = RespClient.connect(sleeping.port())) {
      request(sleeper, "DEBUG", "SLEEP", "100000");
      sleeping.close();

      assertThat(sleeping.isRunning()).isFalse();
    }
  }

  /** A script that uses a coroutine runs on a separate thread. */
  @Test
  void shutdown_duringEndlessCoroutine_terminatesTheServer() {
    client.command("CONFIG", "SET", "busy-reply-threshold", "10");
    String script = "coroutine.wrap(function() " + ENDLESS_SCRIPT + " end)()";
    request(client, "EVAL", script, "0");
    awaitBusy();

    try (RespClient other = RespClient.connect(server.port())) {
      other.command("SHUTDOWN", "NOSAVE");
    }

    await().until(() -> !server.isRunning());
    server.close();
  }

  /** Sends a command without waiting for its reply. */
  private static void request(RespClient client, String... args) {
    client.request(
        Stream.of(args).map(arg -> arg.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new));
  }

  private void awaitBusy() {
    try (RespClient other = RespClient.connect(server.port())) {
      await().until(() -> other.command("PING").startsWith("-BUSY"));
    }
  }

  @Test
  void snapshot_interruptedWhileServerIsBusy_throwsImmediately() throws InterruptedException {
    request(client, "EVAL", ENDLESS_SCRIPT, "0");
    CountDownLatch calling = new CountDownLatch(1);
    AtomicReference<Throwable> thrown = new AtomicReference<>();
    Thread caller =
        new Thread(() -> {
          // The first call may run before the script.
          while (thrown.get() == null) {
            calling.countDown();
            try {
              server.snapshot();
            } catch (IllegalStateException e) {
              thrown.set(e);
            }
          }
        });
    caller.start();
    calling.await();
    await().until(() -> caller.getState() == Thread.State.WAITING);

    caller.interrupt();

    caller.join();
    assertThat(thrown.get())
        .hasMessageContaining("Interrupted")
        .hasCauseInstanceOf(InterruptedException.class);
  }

  /** JUnit interrupts the thread of a test that times out. */
  @Test
  void closeAndRestart_onInterruptedThread_work() throws Exception {
    FutureTask<String> test =
        new FutureTask<>(() -> {
          Thread.currentThread().interrupt();
          server.close();
          server.restart();
          server.reset();
          return Thread.interrupted() ? "still interrupted" : "no longer interrupted";
        });
    new Thread(test).start();

    assertThat(test.get()).isEqualTo("still interrupted");
    assertThat(server.isRunning()).isTrue();
  }

  @Test
  void promote_stoppedReplica_isRejectedImmediately() {
    try (Topology topology = Topology.primaryWithReplicas(1)) {
      InMemoryRedis replica = topology.replicas().get(0);
      replica.stop();

      assertThatThrownBy(() -> topology.promote(replica))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("is not running");
      assertThatThrownBy(() -> topology.rejoin(replica)).isInstanceOf(IllegalStateException.class);
    }
  }
}
