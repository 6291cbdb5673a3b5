package io.holdfast.server.commands.generic;

import static io.holdfast.server.engine.command.AclCategory.DANGEROUS;
import static io.holdfast.server.engine.command.AclCategory.KEYSPACE;
import static io.holdfast.server.engine.command.CommandFlag.FAST;
import static io.holdfast.server.engine.command.CommandFlag.READONLY;
import static io.holdfast.server.engine.command.CommandSpec.command;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Glob;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.ScanRequest;
import io.holdfast.server.keyspace.Entry;
import java.util.ArrayList;
import java.util.List;

/** KEYS, SCAN, RANDOMKEY and DBSIZE. */
final class ScanCommands {

  private ScanCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("keys", 2)
            .flags(READONLY)
            .categories(KEYSPACE, DANGEROUS)
            .tips("request_policy:all_shards", "nondeterministic_output_order")
            .handler(ScanCommands::keys)
            .docs(
                """
                Find all keys matching the given pattern
                arguments: pattern:pattern
                group: generic since 1.0.0
                complexity: O(N) with N being the number of keys in the database, under the
                  assumption that the key names in the database and the given pattern have
                  limited length.
                """),
        command("scan", -2)
            .flags(READONLY)
            .categories(KEYSPACE)
            .tips("nondeterministic_output", "request_policy:special")
            .handler(ScanCommands::scan)
            .docs(
                """
                Incrementally iterate the keys space
                arguments: cursor:integer [MATCH pattern:pattern] [COUNT count:integer]
                  [TYPE type@6.0.0]
                group: generic since 2.8.0
                complexity: O(1) for every call. O(N) for a complete iteration, including
                  enough command calls for the cursor to return back to 0. N is the number of
                  elements inside the collection.
                history: 6.0.0 Added the `TYPE` subcommand.
                """),
        command("randomkey", 1)
            .flags(READONLY)
            .categories(KEYSPACE)
            .tips("request_policy:all_shards", "nondeterministic_output")
            .handler(ScanCommands::randomkey)
            .docs(
                """
                Return a random key from the keyspace
                group: generic since 1.0.0
                complexity: O(1)
                """),
        command("dbsize", 1)
            .flags(READONLY, FAST)
            .categories(KEYSPACE)
            .tips("request_policy:all_shards", "response_policy:agg_sum")
            .handler(call -> call.reply().integer(call.database().size()))
            .docs(
                """
                Return the number of keys in the selected database
                group: server since 1.0.0
                complexity: O(1)
                """));
  }

  private static void keys(Call call) {
    List<Bytes> found = new ArrayList<>();
    call.database()
        .forEach(entry -> {
          if (Glob.matches(call.arg(1), entry.key())) {
            found.add(entry.key());
          }
        });
    replyWith(call, found);
  }

  private static void replyWith(Call call, List<Bytes> keys) {
    call.reply().array(keys.size());
    keys.forEach(call.reply()::bulk);
  }

  private static void scan(Call call) {
    call.propagateSeparately();
    ScanRequest request = ScanRequest.ofKeys(call, ScanRequest.cursor(call, 1), 2);
    ScanRequest.Page<Entry> part = request.of(call.database()::scan);
    call.reply().array(2);
    call.reply().bulk(Long.toUnsignedString(part.cursor()));
    replyWith(
        call,
        part.found().stream().map(Entry::key).filter(key -> isWanted(call, key, request)).toList());
  }

  /** Returns whether the key matches and is live. An expired key is removed by this lookup. */
  private static boolean isWanted(Call call, Bytes key, ScanRequest request) {
    if (!request.matches(key)) {
      return false;
    }
    Bytes type = request.type();
    // INFO counts the lookup only if a type is requested.
    Entry entry = type == null ? call.find(key) : call.lookUpNoTouch(key);
    return entry != null && (type == null || type.equalsIgnoreCase(entry.value().typeName()));
  }

  private static void randomkey(Call call) {
    call.propagateSeparately();
    Entry entry = call.database().random(call.host().entropy());
    if (entry == null) {
      call.reply().nil();
    } else {
      call.reply().bulk(entry.key());
    }
  }
}
