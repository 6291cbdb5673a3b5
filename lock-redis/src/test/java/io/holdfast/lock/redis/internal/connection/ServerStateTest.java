package io.holdfast.lock.redis.internal.connection;

import static io.holdfast.lock.redis.internal.connection.ServerState.MAX_TIMEOUTS;
import static io.holdfast.lock.redis.internal.connection.ServerState.MIN_SILENCE;
import static io.holdfast.lock.redis.internal.connection.ServerState.RETRY_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.protocol.DefaultEndpoint;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** When requests are refused instead of sent. */
class ServerStateTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final ClientResources RESOURCES = ClientResources.create();

  private final BackendException wrongPassword =
      BackendException.permanentFailure("redis://a:1 said WRONGPASS", null);
  private long nanos;
  private final ServerState state = new ServerState("redis://a:1", () -> nanos, TIMEOUT);
  private final RedisChannelHandler<String, String> connection =
      new RedisChannelHandler<>(new DefaultEndpoint(ClientOptions.create(), RESOURCES), TIMEOUT) {};

  @AfterAll
  static void shutDown() {
    var _ = RESOURCES.shutdown();
  }

  private void pass(Duration time) {
    nanos += time.toNanos();
  }

  private void timeOut(int requests) {
    for (int i = 0; i < requests; i++) {
      state.timedOut();
    }
  }

  private void connect() {
    connection.activated();
    state.connected(connection);
  }

  private void connectAndLose() {
    connect();
    connection.deactivated();
    state.lost();
  }

  @Test
  void silentServer_withFewTimeouts_getsRequests() {
    timeOut(MAX_TIMEOUTS - 1);
    pass(Duration.ofHours(1));

    assertThat(state.refusal()).isNull();
  }

  @Test
  void silentServer_afterAShortPause_getsRequests() {
    timeOut(10 * MAX_TIMEOUTS);
    pass(MIN_SILENCE.minusNanos(1));

    assertThat(state.refusal()).isNull();
  }

  @Test
  void silentServer_getsNoMoreRequests_untilItReplies() {
    timeOut(MAX_TIMEOUTS);
    pass(MIN_SILENCE);
    assertThat(state.refusal()).hasMessageContaining("did not reply");

    state.replied();

    assertThat(state.refusal()).isNull();
  }

  @Test
  void lostConnection_getsRequests_forOneRequestTimeout() {
    connectAndLose();

    pass(TIMEOUT.minusNanos(1));
    assertThat(state.refusal()).isNull();
    pass(Duration.ofNanos(1));
    assertThat(state.refusal()).hasMessageContaining("it was lost");
  }

  @Test
  void lostConnection_thatWasRefusedForItsSilence_staysRefused() {
    connect();
    timeOut(MAX_TIMEOUTS);
    pass(MIN_SILENCE);

    connection.deactivated();
    state.lost();

    assertThat(state.refusal()).hasMessageContaining("it was lost");
  }

  @Test
  void failedAttempt_givesItsReason_andDoesNotRestartTheTime() {
    connectAndLose();
    pass(TIMEOUT);

    state.attemptFailed(wrongPassword);

    assertThat(state.lost()).as("a new loss").isFalse();
    BackendException refusal = state.refusal();
    assertThat(refusal).hasMessageContaining("WRONGPASS");
    assertThat(refusal.isRetryable()).isTrue();
    assertThat(refusal.isWithoutEffect()).isTrue();
  }

  @Test
  void failedAttempt_thatIsReportedAfterTheReconnect_hidesNoLaterLoss() {
    connectAndLose();
    connect();

    state.attemptFailed(wrongPassword);

    assertThat(state.refusal()).isNull();
    assertThat(state.lost()).isTrue();
  }

  @Test
  void failedFirstAttempt_pausesTheRequests() {
    state.attemptFailed(wrongPassword);

    assertThat(state.refusal()).hasMessageContaining("WRONGPASS");
    pass(RETRY_PAUSE);
    assertThat(state.refusal()).isNull();
  }

  /** The manual promises that calls succeed within two seconds. */
  @Test
  void failedFirstAttempt_pausesTheRequestsForLessThanHalfASecond() {
    state.attemptFailed(wrongPassword);

    pass(Duration.ofMillis(499));

    assertThat(state.refusal()).isNull();
  }

  /** The rest of the manual's two seconds is for the reconnect. */
  @Test
  void silentNode_thatCanBeReachedAgain_isResetWithinOneAndAHalfSeconds() {
    assertThat(ClusterConnection.TRIAL_INTERVAL.plus(ClusterConnection.GRACE_PERIOD))
        .isLessThan(Duration.ofMillis(1_500));
  }
}
