package io.holdfast.server.commands.hashes;

import static io.holdfast.server.engine.command.AclCategory.HASH;
import static io.holdfast.server.engine.command.CommandFlag.DENYOOM;
import static io.holdfast.server.engine.command.CommandFlag.FAST;
import static io.holdfast.server.engine.command.CommandFlag.WRITE;
import static io.holdfast.server.engine.command.CommandSpec.command;
import static io.holdfast.server.engine.config.ServerVersion.V8_0;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.KeySpec;
import io.holdfast.server.engine.config.KeyspaceEventType;
import io.holdfast.server.values.HashValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * HGETDEL, HGETEX and HSETEX: get or set fields, and in the same step remove them or change when
 * they expire.
 */
final class FieldValueCommands {

  private FieldValueCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("hgetdel", -5)
            .since(V8_0)
            .flags(WRITE, FAST)
            .categories(HASH)
            .keys(KeySpec.one(1, "RW", "ACCESS", "DELETE"))
            .handler(FieldValueCommands::hgetdel)
            .docs(
                """
                Returns the value of a field and deletes it from the hash.
                arguments: key#0 FIELDS fields:{numfields:integer field ...}
                group: hash since 8.0.0
                complexity: O(N) where N is the number of specified fields
                """),
        command("hgetex", -5)
            .since(V8_0)
            .flags(WRITE, FAST)
            .categories(HASH)
            .keys(KeySpec.one(1, "RW", "ACCESS", "UPDATE"))
            .handler(FieldValueCommands::hgetex)
            .docs(
                """
                Get the value of one or more fields of a given hash key, and optionally set
                  their expiration.
                arguments: key#0 [expiration:(EX seconds:integer | PX milliseconds:integer |
                  EXAT unix-time-seconds:unix-time | PXAT unix-time-milliseconds:unix-time |
                  PERSIST)] FIELDS fields:{numfields:integer field ...}
                group: hash since 8.0.0
                complexity: O(N) where N is the number of specified fields
                """),
        command("hsetex", -6)
            .since(V8_0)
            .flags(WRITE, DENYOOM, FAST)
            .categories(HASH)
            .keys(KeySpec.one(1, "RW", "UPDATE"))
            .handler(FieldValueCommands::hsetex)
            .docs(
                """
                Set the value of one or more fields of a given hash key, and optionally set
                  their expiration.
                arguments: key#0 [condition:(FNX | FXX)] [expiration:(EX seconds:integer |
                  PX milliseconds:integer | EXAT unix-time-seconds:unix-time |
                  PXAT unix-time-milliseconds:unix-time | KEEPTTL)]
                  FIELDS fields:{numfields:integer data:{field value} ...}
                group: hash since 8.0.0
                complexity: O(N) where N is the number of fields being set.
                """));
  }

  private static void hgetdel(Call call) {
    HashValue hash = call.write(call.arg(1), HashValue.class);
    List<Bytes> fields = FieldsArgument.from(call, 2, FieldsArgument.NOT_POSITIVE);
    call.reply().array(fields.size());
    List<Bytes> removed =
        fields.stream()
            .filter(field -> {
              reply(call, hash, field);
              return hash != null && hash.remove(field);
            })
            .toList();
    if (hash != null && !removed.isEmpty()) {
      FieldExpireCommands.removed(call, hash, removed);
    }
  }

  private static void reply(Call call, @Nullable HashValue hash, Bytes field) {
    Bytes value = hash == null ? null : hash.get(field);
    if (value == null) {
      call.reply().nil();
    } else {
      call.reply().bulk(value);
    }
  }

  private static void hgetex(Call call) {
    Bytes key = call.arg(1);
    HashValue hash = call.write(key, HashValue.class);
    FieldExpiry expiry = FieldExpiry.at(call, 2);
    boolean persists = call.isOption(2, "persist");
    int fieldsAt = expiry != null ? 4 : persists ? 3 : 2;
    List<Bytes> fields = FieldsArgument.from(call, fieldsAt, FieldsArgument.NOT_POSITIVE);
    long atMillis = expiry == null ? HashValue.NEVER : expiry.atMillis(call);
    call.reply().array(fields.size());
    fields.forEach(field -> reply(call, hash, field));
    if (hash == null) {
      return;
    }
    if (expiry != null) {
      List<Bytes> present =
          fields.stream().distinct().filter(field -> hash.find(field) != null).toList();
      FieldExpireCommands.expire(call, hash, atMillis, present);
    } else if (persists) {
      List<Bytes> persisted = fields.stream().filter(hash::persist).toList();
      FieldExpireCommands.persisted(call, persisted);
    }
  }

  private static void hsetex(Call call) {
    Bytes key = call.arg(1);
    HashSetOptions options = HashSetOptions.parse(call);
    HashValue known = call.write(key, HashValue.class);
    FieldExpiry expiry = options.expiry();
    long atMillis = expiry == null ? HashValue.NEVER : expiry.atMillis(call);
    if (!options.isMet(known)) {
      call.reply().integer(0);
      return;
    }
    HashValue hash = known == null ? new HashValue(call.encodingLimits()) : known;
    List<Bytes> fields = options.fields();
    for (int i = 0; i < fields.size(); i++) {
      hash.put(fields.get(i), options.value(i));
      if (!options.keepsTtl()) {
        hash.persist(fields.get(i));
      }
    }
    if (known == null) {
      call.put(key, hash);
    } else {
      call.signalModified(key);
    }
    call.event(KeyspaceEventType.HASH, "hset", key);
    if (expiry != null) {
      FieldExpireCommands.expire(call, hash, atMillis, fields.stream().distinct().toList());
      if (!hash.isEmpty() && atMillis > call.nowMillis()) {
        call.propagation().replaceWith(expiry.absolute(call, atMillis));
      }
    }
    call.reply().integer(1);
  }
}
