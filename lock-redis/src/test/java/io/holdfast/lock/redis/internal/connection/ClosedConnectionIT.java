package io.holdfast.lock.redis.internal.connection;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What Lettuce and the JDK really throw if a server ends the connection during the handshake. Only
 * the messages tell these exceptions from others.
 */
@Tag("ci")
class ClosedConnectionIT {

  private interface Ending {
    void applyTo(Socket connection) throws IOException;
  }

  private static BackendException failureAfter(Ending ending) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        RedisClient client = RedisClient.create()) {
      RedisURI uri =
          RedisURI.create(server.getInetAddress().getHostAddress(), server.getLocalPort());
      Future<Throwable> thrown =
          client
              .connectAsync(StringCodec.UTF8, uri)
              .handle((connection, failure) -> failure)
              .toCompletableFuture();
      try (Socket connection = server.accept()) {
        assertThat(connection.getInputStream().read()).as("the start of HELLO").isEqualTo('*');
        ending.applyTo(connection);
        return ConnectFailure.at("redis://db:6379", thrown.get(1, MINUTES));
      }
    }
  }

  @Test
  void orderlyClose_isRecognized() throws Exception {
    BackendException failure = failureAfter(Socket::shutdownOutput);

    assertThat(failure).hasMessageContaining("it closed the connection in reply to HELLO");
    assertThat(ConnectFailure.isClosedEarly(failure)).isTrue();
  }

  @Test
  void reset_isRecognized() throws Exception {
    BackendException failure =
        failureAfter(connection -> {
          connection.setSoLinger(true, 0);
          connection.close();
        });

    assertThat(ConnectFailure.isClosedEarly(failure)).as("%s", failure).isTrue();
  }
}
