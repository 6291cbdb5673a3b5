package io.holdfast.lock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.holdfast.lock.BackendException;
import io.lettuce.core.RedisConnectionException;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.commons.support.ReflectionSupport;

/** Nested exceptions of the JDK and Netty for failures that are hard to reproduce with a server. */
class ConnectFailureTest {

  private static Throwable pathWith(CertificateException reason) {
    return new SSLHandshakeException("handshake")
        .initCause(
            new CertificateException(
                "PKIX path validation failed",
                new CertPathValidatorException("validity check failed", reason)));
  }

  static Stream<Arguments> transientCauses() {
    return Stream.of(
        arguments(new ConnectException("Connection refused: /10.0.0.1:1"), "connection refused"),
        arguments(
            new ConnectTimeoutException("connection timed out"), "no reply to the connection"),
        arguments(new ConnectException("Connection timed out"), "no reply to the connection"),
        // Its constructor is not public in Netty 4.1.
        arguments(
            ReflectionSupport.newInstance(SslHandshakeTimeoutException.class, "timed out"),
            "no reply to the TLS handshake"),
        arguments(new NoRouteToHostException("No route to host"), "no route to the host"),
        arguments(new UnknownHostException("db"), "unknown host name"),
        arguments(new SocketException("Connection reset"), "Connection reset"),
        arguments(new ClosedChannelException(), "java.nio.channels.ClosedChannelException"),
        arguments(
            new SSLHandshakeException("no protocol"), "the TLS handshake failed: no protocol"));
  }

  static Stream<Arguments> permanentCauses() {
    return Stream.of(
        arguments(
            new IllegalStateException("Extended TCP keepalive options could not be applied."),
            "TCP keepalive needs the module jdk.net"),
        arguments(
            new ClassNotFoundException("jdk.net.ExtendedSocketOptions"),
            "TCP keepalive needs the module jdk.net"),
        arguments(
            new ClassNotFoundException("io.netty.channel.epoll.EpollIoHandler"),
            "the versions of Lettuce and Netty do not match"),
        arguments(
            new AbstractMethodError("Receiver class io.netty.buffer.PooledByteBuf"),
            "the versions of Lettuce and Netty do not match"),
        arguments(new NotSslRecordException("not an SSL/TLS record"), "it does not speak TLS"),
        arguments(pathWith(new CertificateExpiredException()), "its certificate has expired"),
        arguments(pathWith(new CertificateNotYetValidException()), "is not valid yet"));
  }

  private static BackendException failure(Throwable cause) {
    return ConnectFailure.at(
        "redis://db:6379",
        new RedisConnectionException("Unable to connect", new CompletionException(cause)));
  }

  @ParameterizedTest
  @MethodSource("transientCauses")
  void transientCause_isReported_andRetryable(Throwable cause, String reason) {
    assertThat(failure(cause)).hasMessageContaining("no connection to redis://db:6379 (" + reason);
    assertThat(failure(cause).isRetryable()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("permanentCauses")
  void permanentCause_isReported_andNotRetryable(Throwable cause, String reason) {
    assertThat(failure(cause)).hasMessageContaining(reason);
    assertThat(failure(cause).isRetryable()).isFalse();
  }

  @Test
  void nettyThatIsTooOld_advisesLettuce6() {
    assertThat(failure(new ClassNotFoundException("io.netty.channel.IoHandlerFactory")))
        .hasMessageEndingWith("If you need Netty 4.1, as with Quarkus 3, use Lettuce 6.8");
  }

  @Test
  void reset_ofAConnectionThatHasWorked_doesNotSuggestTls() {
    assertThat(ConnectFailure.at("redis://db:6379", new SocketException("Connection reset")))
        .hasMessageNotContaining("TLS");
  }

  @Test
  void reset_whileConnectingWithTls_suggestsAClientCertificate() {
    Throwable reset =
        new RedisConnectionException("Unable to connect", new SocketException("Connection reset"));

    assertThat(ConnectFailure.at("rediss://db:6379", reset))
        .hasMessageEndingWith("the server may require a client certificate");
  }

  @Test
  void isClosedEarly_forEachWayInWhichAnAcceptedConnectionEnds() {
    assertThat(
            Stream.of(
                new RedisConnectionException("Connection closed prematurely"),
                new ClosedChannelException(),
                new SocketException("Connection reset"),
                new IOException("Broken pipe")))
        .allMatch(cause -> ConnectFailure.isClosedEarly(ConnectFailure.at("redis://a", cause)));
  }

  @Test
  void isClosedEarly_notForOtherFailures() {
    assertThat(
            Stream.of(
                ConnectFailure.at("redis://a", new ConnectException("Connection refused")),
                ConnectFailure.at("redis://a", new IllegalStateException("connection reset")),
                BackendException.transientFailure("no cause", null)))
        .noneMatch(ConnectFailure::isClosedEarly);
  }
}
