package io.holdfast.server.clients;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.redisson.api.BatchOptions;
import org.redisson.api.RAtomicLong;
import org.redisson.api.RBatch;
import org.redisson.api.RBitSet;
import org.redisson.api.RBlockingQueue;
import org.redisson.api.RBloomFilter;
import org.redisson.api.RBucket;
import org.redisson.api.RGeo;
import org.redisson.api.RHyperLogLog;
import org.redisson.api.RLexSortedSet;
import org.redisson.api.RList;
import org.redisson.api.RMap;
import org.redisson.api.RMapCache;
import org.redisson.api.RQueue;
import org.redisson.api.RScoredSortedSet;
import org.redisson.api.RSet;
import org.redisson.api.RSortedSet;
import org.redisson.api.RStream;
import org.redisson.api.RTopic;
import org.redisson.api.RTransaction;
import org.redisson.api.RedissonClient;
import org.redisson.api.TransactionOptions;
import org.redisson.api.geo.GeoSearchArgs;
import org.redisson.api.geo.GeoUnit;
import org.redisson.api.stream.StreamAddArgs;
import org.redisson.api.stream.StreamCreateGroupArgs;
import org.redisson.api.stream.StreamMessageId;
import org.redisson.api.stream.StreamRangeArgs;
import org.redisson.api.stream.StreamReadGroupArgs;

/** Redisson's collections and other objects, in their binary encoding. */
@DisplayName("[embedded] and [real]: Redisson's objects")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow")
class RedissonObjectsIT {

  private static BothServers<RedissonClients> servers;

  @BeforeAll
  static void start() {
    servers = new BothServers<>(RedissonClients::new, RedissonClients::close);
  }

  @AfterAll
  static void close() {
    servers.close();
  }

  @Test
  void map() throws Exception {
    servers.assertSameResultsAndData((redisson, results) -> {
      RMap<String, Integer> map = redisson.client().getMap("map");
      results.add("put", map.put("a", 1));
      results.add("put again", map.put("a", 2));
      results.add("fast put", map.fastPut("b", 3));
      results.add("if absent", map.putIfAbsent("b", 4));
      results.add("replaced", map.replace("b", 3, 5));
      for (int i = 0; i < 300; i++) {
        map.fastPut("k" + i, i);
      }
      results.add("all, step by step", new TreeMap<>(Map.copyOf(map)));
      results.add("some", new TreeMap<>(map.getAll(Set.of("a", "b", "none"))));
      results.add("removed", map.fastRemove("a", "none"));
      results.add("size", map.size());
    });
  }

  @Test
  void mapCache() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RMapCache<String, String> map = redisson.client().getMapCache("cache");
      results.add("put", map.put("a", "1", 10, SECONDS));
      results.add("for a moment", map.fastPut("b", "2", 1, MILLISECONDS));
      results.add("idle", map.putIfAbsent("c", "3", 10, SECONDS, 5, SECONDS));
      results.add("lasts", map.remainTimeToLive("a") > 5_000);
      Awaitility.await().until(() -> map.get("b") == null);
      results.add("left", new TreeMap<>(map.readAllMap()));
      results.add("most", map.trySetMaxSize(2));
      map.put("d", "4");
      results.add("size", map.size());
      results.add("removed", map.remove("d"));
      map.destroy(); // Otherwise its timer would add a key during a later test.
    });
  }

  @Test
  void sets() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RSet<String> set = redisson.client().getSet("set");
      results.add("added", set.addAll(List.of("a", "b", "c")));
      results.add("added again", set.add("a"));
      RSet<String> other = redisson.client().getSet("other");
      other.addAll(List.of("b", "c", "d"));
      results.add("common", new TreeSet<>(set.readIntersection("other")));
      results.add("all", new TreeSet<>(set.readUnion("other")));
      results.add("moved", set.move("other", "a"));
      results.add("drawn", set.removeRandom(10).size());
      RSortedSet<Integer> sorted = redisson.client().getSortedSet("sorted");
      results.add("sorted", sorted.addAll(List.of(3, 1, 2)));
      results.add("in order", sorted.readAll());
      RLexSortedSet lex = redisson.client().getLexSortedSet("lex");
      lex.addAll(List.of("x", "y", "z"));
      results.add("between", lex.range("x", false, "z", true));
    });
  }

  @Test
  void scoredSortedSet() throws Exception {
    servers.assertSameResultsAndData((redisson, results) -> {
      RScoredSortedSet<String> set = redisson.client().getScoredSortedSet("scores");
      results.add("added", set.add(1.5, "a"));
      results.add("all", set.addAll(Map.of("b", 2.0, "c", 3.0, "d", 4.0)));
      results.add("score", set.addScore("a", 10));
      results.add("rank", set.addScoreAndGetRank("b", 0.25));
      results.add("reversed", set.revRank("a"));
      results.add("values", set.valueRange(0, -1));
      results.add("entries", set.entryRange(2, true, 4, false));
      results.add("count", set.count(2, true, Double.POSITIVE_INFINITY, true));
      results.add("first", set.pollFirst());
      results.add("last", set.pollLast(2));
      Future<String> pending =
          redisson.startOnSecondThread(() ->
              redisson
                  .client()
                  .<String>getScoredSortedSet("later")
                  .pollFirst(Duration.ofSeconds(5)));
      redisson.client().getScoredSortedSet("later").add(1, "late");
      results.add("awaited", pending.get());
    });
  }

  @Test
  void listsAndQueues() throws Exception {
    servers.assertSameResultsAndData((redisson, results) -> {
      RList<String> list = redisson.client().getList("list");
      list.addAll(List.of("a", "b", "c", "b"));
      list.add(1, "x");
      results.add("last b", list.lastIndexOf("b"));
      results.add("removed", list.remove(0));
      results.add("set", list.set(0, "y"));
      results.add("list", list.readAll());
      RQueue<String> queue = redisson.client().getQueue("queue");
      results.add("offered", queue.offer("1"));
      results.add("peeked", queue.peek());
      results.add("moved", queue.pollLastAndOfferFirstTo("list"));
      results.add("empty", queue.poll());
      RBlockingQueue<String> blocking = redisson.client().getBlockingQueue("blocking");
      Future<String> pending = redisson.startOnSecondThread(() -> blocking.poll(5, SECONDS));
      blocking.put("come");
      results.add("awaited", pending.get());
      results.add("timed out", blocking.poll(20, MILLISECONDS));
    });
  }

  @Test
  @SuppressWarnings("deprecation") // Still widely used.
  void delayedQueue() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RBlockingQueue<String> queue = redisson.client().getBlockingQueue("ready");
      var delayed = redisson.client().getDelayedQueue(queue);
      delayed.offer("first", 50, MILLISECONDS);
      delayed.offer("second", 100, MILLISECONDS);
      results.add("first", queue.poll(10, SECONDS));
      results.add("second", queue.poll(10, SECONDS));
      delayed.destroy();
    });
  }

  @Test
  void values() throws Exception {
    servers.assertSameResultsAndData((redisson, results) -> {
      RedissonClient client = redisson.client();
      RBucket<String> bucket = client.getBucket("bucket");
      results.add("if absent", bucket.setIfAbsent("a", Duration.ofSeconds(10)));
      results.add("lasts", bucket.remainTimeToLive() > 5_000);
      results.add("compared", bucket.compareAndSet("a", "b"));
      results.add("compared again", bucket.compareAndSet("a", "c"));
      results.add("got and set", bucket.getAndSet("d"));
      results.add("renamed", bucket.renamenx("other"));
      results.add("several", client.getBuckets().get("other", "none"));
      RAtomicLong number = client.getAtomicLong("number");
      results.add("added", number.addAndGet(41));
      results.add("one more", number.incrementAndGet());
      results.add("compared number", number.compareAndSet(42, 7));
      results.add("halves", client.getAtomicDouble("real").addAndGet(0.5));
      RBitSet bits = client.getBitSet("bits");
      bits.set(3, 9);
      results.add("bits", bits.cardinality() + " " + bits.length() + " " + bits.get(4));
      RHyperLogLog<String> log = client.getHyperLogLog("log");
      log.addAll(List.of("a", "b", "c"));
      results.add("about", log.count());
      RBloomFilter<String> filter = client.getBloomFilter("bloom");
      results.add("bloom", filter.tryInit(1_000, 0.01));
      results.add("new", filter.add("a"));
      results.add("known", filter.contains("a") + " " + filter.contains("b"));
      results.add("count", filter.count());
      results.add("keys", new TreeSet<>(client.getKeys().getKeysStream().toList()));
    });
  }

  @Test
  void places() throws Exception {
    servers.assertSameResultsAndData((redisson, results) -> {
      RGeo<String> places = redisson.client().getGeo("places");
      places.add(13.361389, 38.115556, "Palermo");
      places.add(15.087269, 37.502669, "Catania");
      results.add("apart", places.dist("Palermo", "Catania", GeoUnit.KILOMETERS));
      results.add(
          "near",
          places.searchWithDistance(GeoSearchArgs.from(15, 37).radius(200, GeoUnit.KILOMETERS)));
      results.add("where", places.pos("Palermo"));
    });
  }

  @Test
  void topic() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RTopic topic = redisson.client().getTopic("news");
      BlockingQueue<String> messages = new LinkedBlockingQueue<>();
      int listener =
          topic.addListener(String.class, (channel, text) -> messages.add(channel + text));
      results.add("receivers", topic.publish("hello"));
      results.add("received", messages.poll(5, SECONDS));
      topic.removeListener(listener);
      results.add("receivers without a listener", topic.publish("hello?"));
    });
  }

  @Test
  void stream() throws Exception {
    servers.assertSameResultsAndData((redisson, results) -> {
      RStream<String, String> stream = redisson.client().getStream("stream");
      stream.add(new StreamMessageId(1, 1), StreamAddArgs.entry("a", "1"));
      stream.add(new StreamMessageId(2, 0), StreamAddArgs.entries("a", "2", "b", "3"));
      stream.createGroup(StreamCreateGroupArgs.name("group").id(StreamMessageId.ALL));
      results.add(
          "read", stream.readGroup("group", "me", StreamReadGroupArgs.neverDelivered().count(5)));
      results.add("acknowledged", stream.ack("group", new StreamMessageId(1, 1)));
      results.add("pending", stream.getPendingInfo("group").getConsumerNames());
      results.add(
          "claimed", stream.claim("group", "you", 0, MILLISECONDS, new StreamMessageId(2, 0)));
      results.add(
          "range",
          stream.range(StreamRangeArgs.startId(StreamMessageId.MIN).endId(StreamMessageId.MAX)));
      results.add("groups", stream.listGroups().get(0).getPending());
      stream.removeGroup("group");
    });
  }

  @Test
  @SuppressWarnings("FutureReturnValueIgnored") // The batch returns all results.
  void batchAndTransaction() throws Exception {
    servers.assertSameResults((redisson, results) -> {
      RedissonClient client = redisson.client();
      for (BatchOptions.ExecutionMode mode : BatchOptions.ExecutionMode.values()) {
        RBatch batch = client.createBatch(BatchOptions.defaults().executionMode(mode));
        batch.getBucket("bucket").setAsync("a");
        batch.getMap("map").fastPutAsync(1, 2);
        batch.getAtomicLong("number").incrementAndGetAsync();
        results.add(mode.name(), batch.execute().getResponses());
      }
      RTransaction done = client.createTransaction(TransactionOptions.defaults());
      done.getBucket("bucket").set("b");
      done.getMap("map").put(3, 4);
      results.add("not yet", client.getBucket("bucket").get());
      done.commit();
      results.add("done", client.getBucket("bucket").get());
      RTransaction undone = client.createTransaction(TransactionOptions.defaults());
      undone.getSet("set").add("c");
      undone.rollback();
      results.add("undone", client.getSet("set").readAll());
    });
  }
}
