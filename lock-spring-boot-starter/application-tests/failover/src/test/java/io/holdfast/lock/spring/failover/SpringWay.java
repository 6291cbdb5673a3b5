package io.holdfast.lock.spring.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.matrix.Settings;
import io.holdfast.lock.redis.matrix.Way;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.lettuce.core.RedisURI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** An application that names its Redis only with {@code spring.data.redis.*}. */
public abstract class SpringWay implements Way {

  /** Spring Boot's default. */
  public static final class LettuceFactory extends SpringWay {
    public LettuceFactory() {
      super("Lettuce");
    }
  }

  /** The application uses Jedis, and locks use its settings. */
  public static final class JedisSettings extends SpringWay {
    public JedisSettings() {
      super("Jedis");
    }
  }

  private static final String REDIS = "spring.data.redis.";
  private static final String LOCK = "holdfast.lock.";

  private final String library;

  private SpringWay(String library) {
    this.library = library;
  }

  @Override
  public Instance start(Settings settings) {
    AnnotationConfigApplicationContext context = context(properties(settings));
    assertThat(context.getBean(RedisConnectionFactory.class).getClass().getSimpleName())
        .startsWith(library);
    return new Instance(context.getBean(LockClient.class), context::close);
  }

  /** Does not use {@code SpringApplication}, which would reset the log that tests read. */
  static AnnotationConfigApplicationContext context(Map<String, Object> properties) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("settings", properties));
    context.register(
        Configurations.getClasses(
            AutoConfigurations.of(
                SslAutoConfiguration.class,
                DataRedisAutoConfiguration.class,
                LockAutoConfiguration.class)));
    context.refresh();
    return context;
  }

  private Map<String, Object> properties(Settings settings) {
    Map<String, Object> properties = new HashMap<>(address(settings));
    properties.put(REDIS + "client-type", library);
    properties.put(LOCK + "redis.hazards", "off");
    properties.put(LOCK + "redis.request-timeout", settings.requestTimeout().toString());
    properties.put(LOCK + "redis.connect-timeout", settings.connectTimeout().toString());
    properties.put(LOCK + "lease-time", settings.options().leaseTime().toString());
    properties.put(LOCK + "wait-time", settings.options().waitTime().toString());
    Matcher user = Pattern.compile("//(\\w+):(\\w+)@").matcher(settings.uris().get(0));
    if (user.find()) {
      properties.put(REDIS + "username", user.group(1));
      properties.put(REDIS + "password", user.group(2));
    }
    if (settings.sentinelUser() != null) {
      properties.put(REDIS + "sentinel.username", settings.sentinelUser().name());
      properties.put(REDIS + "sentinel.password", settings.sentinelUser().password());
    }
    if (settings.trusted() != null) {
      properties.put(REDIS + "ssl.bundle", "redis");
      properties.put(
          "spring.ssl.bundle.pem.redis.truststore.certificate", "file:" + settings.trusted());
      properties.put("spring.ssl.bundle.pem.redis.reload-on-update", "true");
      properties.put("spring.ssl.bundle.watch.file.quiet-period", "100ms");
    }
    return properties;
  }

  private static Map<String, Object> address(Settings settings) {
    List<RedisURI> uris = settings.uris().stream().map(RedisURI::create).toList();
    RedisURI first = uris.get(0);
    if (settings.isCluster()) {
      return Map.of(REDIS + "cluster.nodes", nodes(uris));
    }
    return first.getSentinels().isEmpty()
        ? Map.of(REDIS + "host", first.getHost(), REDIS + "port", first.getPort())
        : Map.of(
            REDIS + "sentinel.master",
            first.getSentinelMasterId(),
            REDIS + "sentinel.nodes",
            nodes(first.getSentinels()));
  }

  private static String nodes(List<RedisURI> uris) {
    return uris.stream()
        .map(uri -> uri.getHost() + ":" + uri.getPort())
        .collect(Collectors.joining(","));
  }

  @Override
  public String toString() {
    return library + " on Spring Boot " + SpringBootVersion.getVersion();
  }
}
