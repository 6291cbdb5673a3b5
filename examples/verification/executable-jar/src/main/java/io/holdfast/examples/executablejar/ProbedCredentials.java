package io.holdfast.examples.executablejar;

import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import reactor.core.publisher.Mono;

/** A provider that runs a probe where a real one would load a cloud vendor's library. */
@SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
final class ProbedCredentials implements RedisCredentialsProvider {

  private volatile Runnable probe = () -> {};

  void reportTo(Runnable next) {
    probe = next;
  }

  @Override
  public Mono<RedisCredentials> resolveCredentials() {
    probe.run();
    return Mono.just(RedisCredentials.just(null, ThreadProbes.PASSWORD));
  }
}
