package io.holdfast.lock.redis.matrix;

import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.RedisLocks;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.StaticCredentialsProvider;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.util.List;
import java.util.Optional;

/** The ways of an application without Spring. */
@SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
enum PlainJavaWay implements Way {
  URI {
    @Override
    public Instance start(Settings settings) {
      RedisLocks.Builder builder = builder(settings).tls(tls(settings));
      settings.uris().forEach(builder::uri);
      sentinelCredentials(settings).ifPresent(builder::sentinelCredentials);
      if (settings.isCluster()) {
        builder.cluster();
      }
      return new Instance(builder.connect(), () -> {});
    }
  },

  /** A Lettuce client with Lettuce's defaults. */
  OWN_LETTUCE_CLIENT {
    @Override
    public Instance start(Settings settings) {
      List<RedisURI> uris = settings.uris().stream().map(RedisURI::create).toList();
      if (settings.isCluster()) {
        RedisClusterClient own = RedisClusterClient.create(uris);
        own.setOptions(ClusterClientOptions.builder().sslOptions(tls(settings)).build());
        return new Instance(builder(settings).client(own).connect(), own::shutdown);
      }
      for (RedisURI sentinel : uris.get(0).getSentinels()) {
        sentinelCredentials(settings).ifPresent(sentinel::setCredentialsProvider);
      }
      RedisClient own = RedisClient.create(uris.get(0));
      own.setOptions(ClientOptions.builder().sslOptions(tls(settings)).build());
      return new Instance(builder(settings).client(own).connect(), own::shutdown);
    }
  };

  private static RedisLocks.Builder builder(Settings settings) {
    return RedisLocks.builder()
        .hazards(HazardPolicy.OFF)
        .requestTimeout(settings.requestTimeout())
        .connectTimeout(settings.connectTimeout())
        .defaultOptions(settings.options());
  }

  private static SslOptions tls(Settings settings) {
    return settings.trusted() == null
        ? SslOptions.create()
        : SslOptions.builder().trustManager(settings.trusted().toFile()).build();
  }

  private static Optional<StaticCredentialsProvider> sentinelCredentials(Settings settings) {
    return Optional.ofNullable(settings.sentinelUser())
        .map(user -> new StaticCredentialsProvider(user.name(), user.password().toCharArray()));
  }
}
