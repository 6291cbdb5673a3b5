package io.holdfast.server.scripting;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.engine.stats.Stats;
import io.holdfast.server.protocol.ReplyWriter;
import io.holdfast.server.scripting.lua.LuaTable;
import io.holdfast.server.scripting.lua.Results;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts the result of a script to a reply, according to the conversion tables of Redis's Lua
 * API.
 */
final class LuaToReply {

  // Redis limits the nesting by the size of the Lua stack: a list needs one slot there, and a map
  // or set needs three.
  private static final int MAX_PLACES = 7_994;
  private static final int PLACES_OF_PAIRS = 3;

  private static final String NO_FORMAT = "   ";

  private final ReplyWriter reply;
  private final boolean resp3;
  private final Stats stats;
  private boolean hasError;

  /** The remaining elements of all open tables, the innermost last. */
  private final List<Rest> open = new ArrayList<>();

  private record Rest(Iterator<Object> values, int place) {}

  private LuaToReply(ReplyWriter reply, boolean resp3, Stats stats) {
    this.reply = reply;
    this.resp3 = resp3;
    this.stats = stats;
  }

  /**
   * Writes the first result of a script as a reply.
   *
   * @param resp3 whether the script has selected RESP3
   * @param stats counts its errors
   * @return whether the reply is or contains an error
   */
  static boolean write(ReplyWriter reply, @Nullable Object results, boolean resp3, Stats stats) {
    LuaToReply writer = new LuaToReply(reply, resp3, stats);
    writer.write(Results.first(results), 0);
    // A loop, because the nesting can be deeper than the Java stack permits.
    while (!writer.open.isEmpty()) {
      writer.writeNext();
    }
    return writer.hasError;
  }

  private void writeNext() {
    Rest innermost = open.get(open.size() - 1);
    if (innermost.values().hasNext()) {
      write(innermost.values().next(), innermost.place());
    } else {
      open.remove(open.size() - 1);
    }
  }

  private void write(@Nullable Object value, int place) {
    if (place > MAX_PLACES) {
      error("ERR reached lua stack limit", false);
    } else if (value instanceof Bytes text) {
      reply.bulk(text);
    } else if (value instanceof Double number) {
      reply.integer(Numbers.cast(number));
    } else if (value instanceof Boolean truth) {
      bool(truth);
    } else if (value instanceof LuaTable table) {
      table(table, place);
    } else {
      reply.nil();
    }
  }

  private void error(String text, boolean isCounted) {
    reply.error(text);
    hasError = true;
    if (!isCounted) {
      stats.rejected(null, text);
    }
  }

  private void bool(boolean truth) {
    if (resp3) {
      reply.bool(truth);
    } else if (truth) {
      reply.integer(1);
    } else {
      reply.nil();
    }
  }

  private void table(LuaTable table, int place) {
    if (table.get("err") instanceof Bytes error) {
      error(CStrings.line(error), ScriptRun.isCounted(table));
    } else if (table.get("ok") instanceof Bytes status) {
      reply.status(CStrings.of(status));
    } else if (table.get("double") instanceof Double number) {
      reply.real(number);
    } else if (table.get("big_number") instanceof Bytes digits) {
      reply.bigNumber(CStrings.line(digits));
    } else if (table.get("verbatim_string") instanceof LuaTable parts
        && parts.get("string") instanceof Bytes text
        && parts.get("format") instanceof Bytes format) {
      reply.verbatim((format.toLatin1() + NO_FORMAT).substring(0, NO_FORMAT.length()), text);
    } else if (table.get("map") instanceof LuaTable map) {
      pairs(map, true, place);
    } else if (table.get("set") instanceof LuaTable set) {
      pairs(set, false, place);
    } else {
      list(table, place);
    }
  }

  private void list(LuaTable table, int place) {
    List<Object> elements = new ArrayList<>();
    for (int i = 1; ; i++) {
      Object element = table.get(i);
      if (element == null) {
        break;
      }
      elements.add(element);
    }
    reply.array(elements.size());
    open.add(new Rest(elements.iterator(), place + 1));
  }

  private void pairs(LuaTable table, boolean map, int place) {
    List<Object> elements = new ArrayList<>();
    table.forEach((key, value) -> {
      elements.add(key);
      if (map) {
        elements.add(value);
      }
    });
    if (map) {
      reply.map(elements.size() / 2);
    } else {
      reply.set(elements.size());
    }
    open.add(new Rest(elements.iterator(), place + PLACES_OF_PAIRS));
  }
}
