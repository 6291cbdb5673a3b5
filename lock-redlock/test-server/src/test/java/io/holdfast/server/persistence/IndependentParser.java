package io.holdfast.server.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.moilioncircle.redis.replicator.Configuration;
import com.moilioncircle.redis.replicator.FileType;
import com.moilioncircle.redis.replicator.RedisReplicator;
import com.moilioncircle.redis.replicator.Replicator;
import com.moilioncircle.redis.replicator.cmd.CommandName;
import com.moilioncircle.redis.replicator.cmd.impl.DefaultCommand;
import com.moilioncircle.redis.replicator.cmd.parser.DefaultCommandParser;
import com.moilioncircle.redis.replicator.event.Event;
import com.moilioncircle.redis.replicator.rdb.datatype.KeyValuePair;
import com.moilioncircle.redis.replicator.rdb.datatype.ZSetEntry;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Reads files with redis-replicator, which shares no code with this server or Redis. */
final class IndependentParser {

  private static final List<String> COMMANDS =
      List.of(
          "SET",
          "SETBIT",
          "APPEND",
          "PFADD",
          "RPUSH",
          "HSET",
          "SADD",
          "ZADD",
          "PEXPIREAT",
          "XADD",
          "XDEL",
          "XGROUP",
          "XCLAIM",
          "XSETID");

  private final RespClient target;

  private IndependentParser(RespClient target) {
    this.target = target;
  }

  /** Replays the file's content as commands to an empty server. */
  static void replay(InputStream file, FileType type, RespClient target) throws IOException {
    IndependentParser parser = new IndependentParser(target);
    try (Replicator replicator = new RedisReplicator(file, type, Configuration.defaultSetting())) {
      for (String name : COMMANDS) {
        replicator.addCommandParser(CommandName.name(name), new DefaultCommandParser());
      }
      replicator.addEventListener((source, event) -> parser.replay(event));
      replicator.open();
    }
  }

  private void replay(Event event) {
    if (event instanceof KeyValuePair<?, ?> pair) {
      replay(pair);
    } else if (event instanceof DefaultCommand command) {
      List<byte[]> args = new ArrayList<>(List.of(command.getCommand()));
      args.addAll(List.of(command.getArgs()));
      send(args);
    }
  }

  private void replay(KeyValuePair<?, ?> pair) {
    byte[] key = (byte[]) pair.getKey();
    List<byte[]> args = new ArrayList<>();
    switch (pair.getValue()) {
      case byte[] string -> args.addAll(List.of(bytes("SET"), key, string));
      case Map<?, ?> hash -> {
        args.addAll(List.of(bytes("HSET"), key));
        hash.forEach((field, value) -> args.addAll(List.of((byte[]) field, (byte[]) value)));
      }
      case Collection<?> elements -> {
        boolean sorted = elements.iterator().next() instanceof ZSetEntry;
        String name = sorted ? "ZADD" : elements instanceof List ? "RPUSH" : "SADD";
        args.addAll(List.of(bytes(name), key));
        elements.forEach(element -> add(args, element));
      }
      default -> throw new AssertionError("The witness reads a " + pair.getValue().getClass());
    }
    send(args);
    if (pair.getExpiredValue() != null) {
      send(List.of(bytes("PEXPIREAT"), key, bytes(pair.getExpiredValue().toString())));
    }
  }

  private static void add(List<byte[]> args, Object element) {
    if (element instanceof ZSetEntry entry) {
      args.add(bytes(Double.toString(entry.getScore()).replace("Infinity", "inf")));
      args.add(entry.getElement());
    } else {
      args.add((byte[]) element);
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  private void send(List<byte[]> args) {
    assertThat(target.command(args.toArray(byte[][]::new))).doesNotStartWith("-");
  }
}
