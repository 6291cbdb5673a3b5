package io.holdfast.server.clients;

import static org.awaitility.Awaitility.await;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.cache.Cache;
import org.springframework.data.domain.Range;
import org.springframework.data.geo.Distance;
import org.springframework.data.geo.Metrics;
import org.springframework.data.geo.Point;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.cache.RedisCacheWriter.RedisCacheWriterConfigurer;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.stream.Consumer;
import org.springframework.data.redis.connection.stream.MapRecord;
import org.springframework.data.redis.connection.stream.ReadOffset;
import org.springframework.data.redis.connection.stream.RecordId;
import org.springframework.data.redis.connection.stream.StreamOffset;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.RedisOperations;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.core.ScanOptions;
import org.springframework.data.redis.core.SessionCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;

/** Repositories, templates and caches of Spring Data, and Spring Session. */
@DisplayName("[embedded] and [real]: Spring")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow")
class SpringIT {

  private static final Point PALERMO = new Point(13.361389, 38.115556);
  private static final Point CATANIA = new Point(15.087269, 37.502669);

  private static BothServers<SpringApplication> servers;

  @BeforeAll
  static void start() {
    servers = new BothServers<>(SpringApplication::new, SpringApplication::close);
  }

  @AfterAll
  static void close() {
    servers.close();
  }

  private static List<Person> sorted(Iterable<Person> people) {
    List<Person> all = new ArrayList<>();
    people.forEach(all::add);
    all.sort(Comparator.comparing(Person::id));
    return all;
  }

  @Test
  void repository() throws Exception {
    servers.assertSameResultsAndData((spring, results) -> {
      People people = spring.bean(People.class);
      people.save(new Person("1", "Ann", "Palermo", PALERMO, List.of("Bob"), null));
      people.save(new Person("2", "Bob", "Catania", CATANIA, List.of(), null));
      people.save(new Person("3", "Cid", "Catania", CATANIA, List.of("Ann", "Bob"), null));
      results.add("one", people.findById("1"));
      results.add("city", sorted(people.findByCity("Catania")));
      results.add("both", people.findByCityAndName("Catania", "Bob"));
      results.add("near", people.findByHomeNear(PALERMO, new Distance(50, Metrics.KILOMETERS)));
      people.save(new Person("2", "Bob", "Palermo", PALERMO, List.of(), null));
      results.add("moved", sorted(people.findByCity("Palermo")));
      people.deleteById("1");
      results.add("all", sorted(people.findAll()));
      results.add("count", people.count());
    });
  }

  @Test
  void repository_entityExpires_updatesIndexes() throws Exception {
    servers.assertSameResultsAndData((spring, results) -> {
      People people = spring.bean(People.class);
      people.save(new Person("1", "Ann", "Palermo", PALERMO, List.of(), 60L));
      results.add("before", people.findByCity("Palermo").size());
      // Spring updates its indexes when it is notified that the hash has expired.
      StringRedisTemplate keys = spring.bean(StringRedisTemplate.class);
      results.add("expires", keys.getExpire("people:1") > 0);
      // If the time passes within the command, Redis 7.0 deletes the key, and reports no expiry.
      keys.expire("people:1", Duration.ofSeconds(1));
      await().until(() -> !keys.hasKey("people:city:Palermo") && !keys.hasKey("people:1:idx"));
      results.add("after", people.count());
    });
  }

  @Test
  void templates() throws Exception {
    servers.assertSameResultsAndData((spring, results) -> {
      StringRedisTemplate redis = spring.bean(StringRedisTemplate.class);
      results.add("if absent", redis.opsForValue().setIfAbsent("k", "v", Duration.ofMinutes(1)));
      results.add("lasts", redis.getExpire("k") > 50);
      results.add("added", redis.opsForZSet().add("z", "a", 1.5));
      results.add("scores", redis.opsForZSet().rangeWithScores("z", 0, -1));
      results.add(
          "transaction",
          redis.execute(
              new SessionCallback<List<Object>>() {
                @Override
                @SuppressWarnings("unchecked") // The template passes itself.
                public <K, V> List<Object> execute(RedisOperations<K, V> operations) {
                  RedisOperations<String, String> own =
                      (RedisOperations<String, String>) operations;
                  own.multi();
                  own.opsForValue().set("n", "1");
                  own.opsForValue().increment("n", 2);
                  return own.exec();
                }
              }));
      results.add(
          "pipeline",
          redis.executePipelined(
              (RedisCallback<Object>)
                  connection -> {
                    connection.stringCommands().get("n".getBytes(StandardCharsets.UTF_8));
                    connection.keyCommands().exists("none".getBytes(StandardCharsets.UTF_8));
                    return null;
                  }));
      results.add(
          "script",
          redis.execute(
              RedisScript.of("return redis.call('INCRBY', KEYS[1], ARGV[1])", Long.class),
              List.of("n"),
              "4"));
      TreeSet<String> scanned = new TreeSet<>();
      try (var cursor = redis.scan(ScanOptions.scanOptions().match("*").count(1).build())) {
        cursor.forEachRemaining(scanned::add);
      }
      results.add("keys", scanned);
    });
  }

  @Test
  @SuppressWarnings("unchecked") // A generic varargs parameter of Spring.
  void streamsAndMessages() throws Exception {
    servers.assertSameResultsAndData((spring, results) -> {
      StringRedisTemplate redis = spring.bean(StringRedisTemplate.class);
      redis.opsForStream().add(MapRecord.create("s", Map.of("f", "v")).withId(RecordId.of("1-1")));
      results.add("group", redis.opsForStream().createGroup("s", ReadOffset.from("0"), "g"));
      results.add(
          "read",
          redis
              .opsForStream()
              .read(Consumer.from("g", "me"), StreamOffset.create("s", ReadOffset.lastConsumed())));
      results.add("pending", redis.opsForStream().pending("s", "g", Range.unbounded(), 10).size());
      results.add("acknowledged", redis.opsForStream().acknowledge("s", "g", "1-1"));
      redis.opsForStream().destroyGroup("s", "g");

      RedisMessageListenerContainer container = new RedisMessageListenerContainer();
      container.setConnectionFactory(spring.bean(RedisConnectionFactory.class));
      container.afterPropertiesSet();
      container.start();
      BlockingQueue<String> messages = new LinkedBlockingQueue<>();
      container.addMessageListener(
          (message, pattern) -> messages.add(message.toString()), new ChannelTopic("news"));
      results.add("told", redis.convertAndSend("news", "hello"));
      results.add("heard", messages.poll(1, TimeUnit.MINUTES));
      container.destroy();
    });
  }

  @Test
  void cache() throws Exception {
    servers.assertSameResultsAndData((spring, results) -> {
      RedisCacheManager caches =
          RedisCacheManager.builder(
                  RedisCacheWriter.create(
                      spring.bean(RedisConnectionFactory.class),
                      RedisCacheWriterConfigurer::immediateWrites))
              .cacheDefaults(
                  RedisCacheConfiguration.defaultCacheConfig().entryTtl(Duration.ofMinutes(1)))
              .enableStatistics()
              .build();
      Cache cache = caches.getCache("prices");
      results.add("computed", cache.get("tea", () -> 3));
      results.add("kept", cache.get("tea", () -> 4));
      cache.put("milk", 1);
      results.add("if absent", cache.putIfAbsent("milk", 2).get());
      cache.evict("tea");
      results.add("evicted", cache.get("tea") == null);
      results.add("invalidated", cache.invalidate());
      results.add("left", cache.get("milk") == null);
      cache.put("bread", List.of("rye", "wheat"));
      results.add("list", cache.get("bread").get());
    });
  }

  @Test
  void sessions() throws Exception {
    servers.assertSameResults((spring, results) -> {
      RedisTemplate<String, Object> template = new RedisTemplate<>();
      template.setKeySerializer(RedisSerializer.string());
      template.setHashKeySerializer(RedisSerializer.string());
      template.setConnectionFactory(spring.bean(RedisConnectionFactory.class));
      template.afterPropertiesSet();
      useSessionRepository(new RedisIndexedSessionRepository(template), results);
    });
  }

  private static <
          S extends Session, R extends SessionRepository<S> & FindByIndexNameSessionRepository<S>>
      void useSessionRepository(R sessions, Results results) {
    S session = sessions.createSession();
    session.setAttribute("basket", List.of("tea"));
    session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, "ann");
    sessions.save(session);
    S found = sessions.findById(session.getId());
    results.add("basket", found.getAttribute("basket"));
    results.add("lasts", found.getMaxInactiveInterval());
    results.add(
        "ann's", sessions.findByPrincipalName("ann").keySet().equals(Set.of(session.getId())));
    String before = found.getId();
    String after = found.changeSessionId();
    sessions.save(found);
    results.add("under its old name", sessions.findById(before));
    results.add("under its new one", sessions.findById(after).getAttributeNames().size());
    sessions.deleteById(after);
    results.add("deleted", sessions.findById(after));
    results.add("ann's left", sessions.findByPrincipalName("ann").size());
  }
}
