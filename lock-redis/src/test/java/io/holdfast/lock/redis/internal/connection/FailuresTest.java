package io.holdfast.lock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class FailuresTest {

  private static final String NODE = "redis://db:6379";

  private static BackendException refused(String reply) {
    return Failures.at(NODE, new RedisCommandExecutionException(reply));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LOADING Redis is loading the dataset in memory",
        "READONLY You can't write against a read only replica.",
        "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.",
        "CLUSTERDOWN Hash slot not served",
        "TRYAGAIN Multiple keys request during rehashing of slot",
        "BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.",
        "OOM command not allowed when used memory > 'maxmemory'.",
        "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist",
        "NOREPLICAS Not enough good replicas to write."
      })
  void transientError_isRetryable_andReportsItsCode(String reply) {
    BackendException failure = refused(reply);

    String code = reply.substring(0, reply.indexOf(' '));
    assertThat(failure.isRetryable()).isTrue();
    assertThat(failure).hasMessageStartingWith(NODE + " said " + code + ": ");
  }

  /** Otherwise each client would log a warning while a cluster is resharded. */
  @Test
  void slotThatIsBeingMoved_isNotReportedForAllLocks() {
    var refusal =
        new RedisCommandExecutionException(
            "TRYAGAIN Multiple keys request during rehashing of slot");

    assertThat(Failures.isAboutAllLocks(refusal)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ERR unknown command 'EVALSHA', with args beginning with: 's' 't0ken@owner'",
        "ERR Unknown Redis command called from script script: 5f0, on @user_script:1."
      })
  void unknownCommand_affectsAllLocks(String reply) {
    assertThat(Failures.isAboutAllLocks(new RedisCommandExecutionException(reply))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "NOAUTH Authentication required.",
        "WRONGPASS invalid username-password pair or user is disabled.",
        "NOPERM this user has no permissions to run the 'evalsha' command",
        "WRONGTYPE Operation against a key holding the wrong kind of value"
      })
  void permanentError_isNotRetryable_andReportsItsCode(String reply) {
    BackendException failure = refused(reply);

    String code = reply.substring(0, reply.indexOf(' '));
    assertThat(failure.isRetryable()).isFalse();
    assertThat(failure).hasMessageStartingWith(NODE + " said " + code + ": ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ERR Error running script (call to f_6b1bf486c81ceb7edf3c093f4c48582e38c0e791):"
            + " @user_script:1: @user_script: 1: -OOM command not allowed when used memory >"
            + " 'maxmemory'.",
        "ERR Error running script (call to f_6b1b): @user_script:60: @user_script: 60: -OOM not"
      })
  void scriptError_beforeRedis7_reportsOriginalCode(String reply) {
    assertThat(refused(reply).isRetryable()).isTrue();
    assertThat(refused(reply)).hasMessageStartingWith(NODE + " said OOM: ");
  }

  /** In the words of Redis 7.0, of Redis 7.2 and later, and of Valkey 9. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ERR The user executing the script can't run this command or subcommand script: c81, on"
            + " @user_script:65. | The user executing the script can't run this command or"
            + " subcommand",
        "ERR ACL failure in script: User poor has no permissions to run the 'set' command script:"
            + " d7b, on @user_script:39. | User poor has no permissions to run the 'set' command",
        "ERR ACL failure in script: No permissions to access a key script: on @user_script:1."
            + " | No permissions to access a key"
      })
  void scriptCommandWithoutPermission_isReportedAsNoPerm(String reply, String reason) {
    assertThat(refused(reply))
        .hasMessage(
            "%s said NOPERM: allow the user the commands and keys that locks need (%s)",
            NODE, reason);
    assertThat(refused(reply).isRetryable()).isFalse();
    assertThat(Failures.isAboutAllLocks(new RedisCommandExecutionException(reply))).isTrue();
  }

  @Test
  void unknownError_isReportedWithServerMessage() {
    assertThat(refused("ERR something new")).hasMessage(NODE + " said: ERR something new");
    assertThat(refused("NONSENSE")).hasMessage(NODE + " said: NONSENSE");
    assertThat(refused("ERR something new").isRetryable()).isFalse();
  }

  @Test
  void unknownCommand_isReportedWithoutArguments() {
    BackendException failure =
        refused("ERR unknown command 'EVALSHA', with args beginning with: 's' 't0ken@owner'");

    assertThat(failure).hasMessage(NODE + " said: ERR unknown command 'EVALSHA'").hasNoCause();
  }

  static Stream<Throwable> timeouts() {
    RedisCommandTimeoutException timeout = new RedisCommandTimeoutException("after 1 second(s)");
    return Stream.of(
        timeout,
        new CompletionException(timeout),
        new TimeoutException(),
        new RedisConnectionException("Unable to connect", new RedisException(timeout)));
  }

  @ParameterizedTest
  @MethodSource("timeouts")
  void timeout_isReported_howeverItIsWrapped(Throwable timeout) {
    BackendException failure = Failures.at(NODE, timeout);

    assertThat(failure).hasMessage(NODE + " did not reply in time; check its load and the network");
    assertThat(failure.isRetryable()).isTrue();
  }

  @Test
  void errorReplyWhileConnecting_isReportedAsServerError() {
    Throwable wrapped =
        new CompletionException(
            new RedisConnectionException(
                "Unable to connect", new RedisCommandExecutionException("WRONGPASS invalid")));

    assertThat(Failures.at(NODE, wrapped)).hasMessageContaining("said WRONGPASS");
  }

  @Test
  void lostConnection_isReportedWithLettuceMessage() {
    Throwable lost = new ExecutionException(new RedisException("Connection is closed"));

    BackendException failure = Failures.at(NODE, lost);

    assertThat(failure)
        .hasMessage(
            "no connection to redis://db:6379 (Connection is closed); check that it runs and can be"
                + " reached");
    assertThat(failure.isRetryable()).isTrue();
  }

  @Test
  void root_ofWrapperWithoutCause_isTheWrapper() {
    assertThat(Failures.root(new CompletionException("alone", null)))
        .isInstanceOf(CompletionException.class);
  }

  @Test
  void backendException_isReturnedUnchanged() {
    BackendException known = BackendException.permanentFailure("known", null);

    assertThat(Failures.at(NODE, new CompletionException(known))).isSameAs(known);
  }

  @Test
  void timeoutWhileConnectingWithTls_suggestsPortWithoutTls() {
    RedisCommandTimeoutException connecting =
        new RedisCommandTimeoutException("Connection initialization timed out after 2 second(s)");

    assertThat(Failures.at("rediss://db:6379", connecting))
        .hasMessageEndingWith("whether that port speaks TLS (redis:// connects without)");
    assertThat(Failures.at("rediss://db:6379", new TimeoutException()))
        .hasMessageEndingWith("check its load and the network");
  }

  @ParameterizedTest
  @ValueSource(strings = {"READONLY You can't write", "MASTERDOWN Link with MASTER is down"})
  void errorFromReplica_isRecognized(String reply) {
    assertThat(Failures.isFromReplica(new RedisCommandExecutionException(reply))).isTrue();
  }

  @Test
  void notConnectedYet_suggestsAPortWithoutTls_onlyIfTheClientUsesTls() {
    assertThat(Failures.notConnectedYet("rediss://db:6379")).hasMessageEndingWith("speaks TLS");
    assertThat(Failures.notConnectedYet(NODE)).hasMessage("not connected yet");
  }

  /** Returns the failure of a cluster client whose nodes have sent these replies. */
  private static BackendException refusedByNodes(String... replies) {
    RedisException topology = new RedisException("Cannot retrieve cluster partitions");
    for (String reply : replies) {
      topology.addSuppressed(
          new RedisConnectionException("Unable", new RedisCommandExecutionException(reply)));
    }
    return Failures.atCluster(NODE, new RedisConnectionException("Unable", topology));
  }

  @Test
  void atCluster_ifAllNodesRefuseASetting_isPermanent() {
    assertThat(refusedByNodes("WRONGPASS invalid", "NOAUTH required").isRetryable()).isFalse();
  }

  @Test
  void atCluster_ifOneNodeMayComeUp_isTransient() {
    assertThat(refusedByNodes("WRONGPASS invalid", "LOADING wait").isRetryable()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ERR max number of clients reached", "ERR no upstream host"})
  void atCluster_withAnUnknownError_isTransient(String reply) {
    assertThat(refusedByNodes(reply))
        .hasMessage(NODE + " said: " + reply)
        .returns(true, BackendException::isRetryable);
  }

  /** The engine releases what such a request may have been granted. */
  @Test
  void requestWithoutAReply_mayHaveHadAnEffect() {
    assertThat(Failures.at(NODE, new TimeoutException()).isWithoutEffect()).isFalse();
    assertThat(Failures.at(NODE, new RedisException("closed")).isWithoutEffect()).isFalse();
  }

  /** Otherwise a replica that is slow to reveal its role would count as a master. */
  @Test
  void unlessTimeout_replacesARefusal_butNoTimeout() {
    Function<Throwable, String> fallback = Failures.unlessTimeout("default");

    assertThat(fallback.apply(refused("NOPERM no permission"))).isEqualTo("default");
    assertThatThrownBy(() -> fallback.apply(Failures.at(NODE, new TimeoutException())))
        .hasRootCauseInstanceOf(TimeoutException.class);
  }
}
