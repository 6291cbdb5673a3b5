package io.holdfast.lock.redis.testing;

import io.holdfast.lock.redis.internal.script.ClusterSlots;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RealRedisCluster;
import io.holdfast.server.testing.RespClient;
import io.lettuce.core.codec.Base16;
import io.lettuce.core.codec.CRC16;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One address in front of one or more servers, as the services that people rent have. Each command
 * goes to the shard of its first key, or to the first shard if it has none. The proxy can enforce
 * the {@link Rule}s of a service.
 */
public final class ShardProxy implements AutoCloseable {

  /** What a service does, according to its documentation or its users. */
  public enum Rule {
    /** HELLO says {@code standalone}, although the shards are nodes of a cluster. */
    HIDES_CLUSTER(""),

    /**
     * The shard is the CRC16 of the hash tag modulo the number of shards, as predixy can choose.
     */
    OWN_HASH(""),

    /** A script needs a key. */
    NEEDS_KEY(""),

    /** Keys of several slots get an error that begins with ERR, as Alibaba documents. */
    SAME_SLOT(""),

    /** The name of each command in a script must be a literal: Alibaba's default script check. */
    LITERAL_COMMANDS(""),

    /** A script may use only the keys that it declares, as Dragonfly documents. */
    DECLARED_KEYS(
        """
        if name ~= 'PUBLISH' and name ~= 'PUBSUB' then
          for i = 1, (name == 'EXISTS' or name == 'MGET' or name == 'DEL') and #args or math.min(#args, 1) do
            if not declared[args[i]] then return 'ERR script tried accessing undeclared key' end
          end
        end
        """),

    /** A script may write only the keys that it declares: Kvrocks's lua-strict-key-accessing. */
    DECLARED_WRITES(
        """
        if string.find(' SET DEL PEXPIRE ZADD ZREM HSETNX ', ' ' .. name .. ' ') and not declared[args[1]] then
          return 'ERR Script attempted to access key which is not in the allowed keys list'
        end
        """),

    /**
     * A script gets TIME, in whole milliseconds, and scores as numbers, as in Dragonfly's source.
     */
    NUMBERS(""),

    /** The channels of a SUBSCRIBE must be in one slot, as those of SSUBSCRIBE. */
    SUBSCRIBE_ONE_SLOT(""),

    /** A script cannot run TIME. */
    NO_TIME(
        "if name == 'TIME' then return 'ERR This Redis command is not allowed from script' end"),

    /** A script can publish only to a channel with its own hash tag, and so of its own slot. */
    NO_PUBLISH(
        """
        if name == 'PUBLISH' and string.match(args[1], '{.-}') ~= string.match(KEYS[1], '{.-}') then
          return 'ERR Script attempted to access keys that do not hash to the same slot'
        end
        """),

    /** Scripts have none of the commands and options that Redis 6.2 and 7.0 have added. */
    REDIS_6_0(
        """
        if name == 'PEXPIRETIME' or name == 'GETDEL' or name == 'GETEX' or name == 'ZMSCORE' then
          return 'ERR Unknown Redis command called from Lua script'
        end
        for i = 3, #args do
          local option = name .. ' ' .. tostring(args[i])
          if option == 'SET GET' or option == 'SET PXAT' or option == 'SET EXAT'
              or option == 'ZRANGE BYSCORE' or option == 'ZRANGE REV' or name == 'PEXPIRE' then
            return 'ERR syntax error'
          end
        end
        """);

    /** Lua that returns an error if the rule forbids the command 'name' with the words 'args'. */
    private final String check;

    Rule(String check) {
      this.check = check;
    }
  }

  /** Precedes each script, and passes its commands through the checks of the rules. */
  @SuppressWarnings("InlineFormatString") // The template is too long to stand in its method.
  private static final String GUARD =
      """
      local redis = redis
      do
        local server, declared = redis, {}
        for _, key in ipairs(KEYS) do declared[key] = true end
        local function refusal(name, ...)
          local args = {...}
          %s
        end
        local function converted(reply, name, ...)
          %s
          return reply
        end
        redis = {sha1hex = server.sha1hex, acl_check_cmd = %s}
        function redis.call(...)
          local refused = refusal(...)
          if refused then error({err = refused}) end
          return converted(server.call(...), ...)
        end
        function redis.pcall(...)
          local refused = refusal(...)
          if refused then return {err = refused} end
          return converted(server.pcall(...), ...)
        end
      end
      """;

  private static final String TO_NUMBERS =
      """
      if name == 'TIME' then return {tonumber(reply[1]), reply[2] - reply[2] % 1000} end
      if name == 'ZSCORE' and type(reply) == 'string' then return tonumber(reply) end
      for _, word in ipairs({...}) do
        for i = 2, word == 'WITHSCORES' and #reply or 0, 2 do reply[i] = tonumber(reply[i]) end
      end
      """;

  private static final Pattern COMPUTED_COMMAND = Pattern.compile("redis\\.p?call\\([^'\"]");

  private final List<Integer> shards;
  private final Set<Rule> rules;
  private final String guard;

  /** The digest of each script with its guard, by the digest that the client knows. */
  private final Map<String, String> digests = new ConcurrentHashMap<>();

  private final Map<Integer, String> errors = new ConcurrentHashMap<>();
  private final ServerSocket listening;
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private ShardProxy(List<Integer> shards, Set<Rule> rules) throws IOException {
    this.shards = shards;
    this.rules = rules;
    String checks = rules.stream().map(rule -> rule.check).collect(Collectors.joining("\n"));
    String aclCheck = rules.contains(Rule.REDIS_6_0) ? "nil" : "server.acl_check_cmd";
    String conversion = rules.contains(Rule.NUMBERS) ? TO_NUMBERS : "";
    this.guard =
        (checks + conversion).isBlank() ? "" : GUARD.formatted(checks, conversion, aclCheck);
    this.listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  /** Starts a proxy like that of Redis Software, which a client takes for a single server. */
  public static ShardProxy inFrontOf(RealRedisCluster shards) {
    return inFrontOf(shards.nodes().stream().map(RealRedis::port).toList(), Rule.HIDES_CLUSTER);
  }

  /** Starts a proxy for the servers at these ports. */
  public static ShardProxy inFrontOf(List<Integer> shards, Rule... rules) {
    try {
      ShardProxy proxy = new ShardProxy(shards, Set.of(rules));
      proxy.threads.execute(proxy::accept);
      return proxy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public int port() {
    return listening.getLocalPort();
  }

  /** Returns the index of the shard that gets the commands with this first key. */
  public int shardOf(String key) {
    if (!rules.contains(Rule.OWN_HASH)) {
      return ClusterSlots.of(key) * shards.size() / ClusterSlots.COUNT;
    }
    String hashTag = key.replaceFirst("^[^{]*\\{([^}]+)}.*", "$1");
    return CRC16.crc16(hashTag.getBytes(StandardCharsets.UTF_8)) % shards.size();
  }

  public String uri() {
    return "redis://127.0.0.1:" + port();
  }

  /** Replies to each script for the shard with this error, until {@link #heal}. */
  public void failScripts(int shard, String error) {
    errors.put(shard, error);
  }

  public void heal() {
    errors.clear();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listening.accept();
        client.setTcpNoDelay(true);
        clients.add(client);
        threads.execute(new Connection(client)::serve);
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  @Override
  public void close() throws IOException {
    listening.close();
    for (Socket client : clients) {
      client.close();
    }
    threads.shutdown();
  }

  /** A connection of a client, and those to the shards on its behalf. */
  private final class Connection {

    private final Socket client;
    private final List<RespClient> backends = new ArrayList<>();
    private boolean isSubscribed;

    Connection(Socket client) {
      this.client = client;
    }

    /** Closes the client's connection if that to a shard fails. */
    void serve() {
      try (DataInputStream in =
          new DataInputStream(new BufferedInputStream(client.getInputStream()))) {
        shards.forEach(port -> backends.add(RespClient.connect(port)));
        while (true) {
          handle(request(in));
        }
      } catch (IOException | UncheckedIOException closed) {
        backends.forEach(RespClient::close);
        clients.remove(client);
      }
    }

    private void handle(byte[][] request) throws IOException {
      String command = text(request[0]).toUpperCase(Locale.ROOT);
      List<String> keys = keysOf(command, request);
      RespClient shard = backends.get(keys.isEmpty() ? 0 : shardOf(keys.get(0)));
      if (command.equals("HELLO") && request.length > 1) {
        reply("-NOPROTO unsupported protocol version\r\n");
      } else if (command.equals("HELLO") && rules.contains(Rule.REDIS_6_0)) {
        reply("-ERR wrong number of arguments for 'hello' command\r\n");
      } else if (command.equals("HELLO") && rules.contains(Rule.HIDES_CLUSTER)) {
        reply(shard.command(request).replace("$7\r\ncluster", "$10\r\nstandalone"));
      } else if (command.equals("SUBSCRIBE")
          && rules.contains(Rule.SUBSCRIBE_ONE_SLOT)
          && hasSeveralSlots(Stream.of(request).skip(1).map(ShardProxy::text))) {
        reply("-CROSSSLOT Keys in request don't hash to the same slot\r\n");
      } else if (command.equals("SUBSCRIBE") && !isSubscribed) {
        isSubscribed = true;
        shard.request(request);
        threads.execute(() -> forwardMessages(shard));
      } else if (isSubscribed) {
        shard.request(request);
      } else if (command.startsWith("EVAL")) {
        reply(runScript(shard, command.equals("EVAL"), request, keys));
      } else {
        reply(shard.command(request));
      }
    }

    private String runScript(
        RespClient shard, boolean hasSource, byte[][] request, List<String> keys) {
      String script = text(request[1]);
      String error = errors.get(backends.indexOf(shard));
      if (error != null) {
        return "-" + error + "\r\n";
      }
      if (rules.contains(Rule.NEEDS_KEY) && keys.isEmpty()) {
        return "-ERR a script needs at least one key\r\n";
      }
      if (rules.contains(Rule.SAME_SLOT) && hasSeveralSlots(keys.stream())) {
        return "-ERR eval/evalsha command keys must be in same slot\r\n";
      }
      if (rules.contains(Rule.LITERAL_COMMANDS) && COMPUTED_COMMAND.matcher(script).find()) {
        return "-ERR bad lua script for redis cluster, first parameter of redis.call/redis.pcall"
            + " must be a single literal string\r\n";
      }
      if (hasSource) {
        digests.put(sha1(script), sha1(guard + script));
      }
      String guarded = hasSource ? guard + script : digests.getOrDefault(script, sha1(""));
      request[1] = guarded.getBytes(StandardCharsets.UTF_8);
      return shard.command(request);
    }

    private void forwardMessages(RespClient shard) {
      try (client) {
        for (String message = shard.reply(); !message.isEmpty(); message = shard.reply()) {
          reply(message);
        }
      } catch (IOException | UncheckedIOException closed) {
        // The client or the shard has gone.
      }
    }

    private synchronized void reply(String raw) throws IOException {
      if (raw.isEmpty()) {
        throw new EOFException("the shard has closed the connection");
      }
      OutputStream out = client.getOutputStream();
      out.write(raw.getBytes(StandardCharsets.ISO_8859_1));
    }
  }

  private static boolean hasSeveralSlots(Stream<String> keys) {
    return keys.map(ClusterSlots::of).distinct().count() > 1;
  }

  private static List<String> keysOf(String command, byte[][] request) {
    List<String> words = Arrays.stream(request).map(ShardProxy::text).toList();
    return switch (command) {
      case "EVAL", "EVALSHA" -> words.subList(3, 3 + Integer.parseInt(words.get(2)));
      case "GET", "SET", "DEL", "EXISTS", "PTTL", "ZCARD" -> words.subList(1, 2);
      default -> List.of();
    };
  }

  private static String sha1(String script) {
    return Base16.digest(script.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[][] request(DataInputStream in) throws IOException {
    byte[][] words = new byte[number(in)][];
    for (int i = 0; i < words.length; i++) {
      words[i] = in.readNBytes(number(in));
      in.skipNBytes(2);
    }
    return words;
  }

  /** Reads a line such as {@code *3} or {@code $12}. */
  private static int number(DataInputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException();
      }
      line.append((char) next);
    }
    return Integer.parseInt(line.substring(1).strip());
  }

  private static String text(byte[] word) {
    return new String(word, StandardCharsets.UTF_8);
  }
}
