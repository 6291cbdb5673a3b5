package io.holdfast.server.scripting;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.protocol.Reply;
import io.holdfast.server.scripting.lua.LuaTable;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Formats Lua values and replies for the debugger. */
final class DebugFormatter {

  private static final int DEEPEST = 10;

  private DebugFormatter() {}

  /** Formats a Lua value. */
  static String of(@Nullable Object value) {
    return of(value, 0);
  }

  private static String of(@Nullable Object value, int depth) {
    if (depth == DEEPEST) {
      return "<max recursion level reached! Nested table?>";
    }
    if (value instanceof LuaTable table) {
      return table(table, depth + 1);
    }
    if (value instanceof Bytes text) {
      return text.quoted();
    }
    if (value instanceof Double number) {
      return Numbers.formatG(number, 6);
    }
    if (value == null) {
      return "nil";
    }
    return value instanceof Boolean
        ? value.toString()
        : "\"function@0x%012x\"".formatted(System.identityHashCode(value));
  }

  /** Formats a table as a list if its keys are 1 to n, otherwise with its keys. */
  private static String table(LuaTable table, int depth) {
    StringBuilder list = new StringBuilder();
    StringBuilder pairs = new StringBuilder();
    double[] next = {1};
    table.forEach((key, value) -> {
      String separator = pairs.isEmpty() ? "" : "; ";
      String shown = of(value, depth);
      next[0] = key instanceof Double index && index == next[0] ? index + 1 : Double.NaN;
      list.append(separator).append(shown);
      pairs.append(separator).append('[').append(of(key, depth)).append("]=").append(shown);
    });
    return "{" + (Double.isNaN(next[0]) ? pairs : list) + "}";
  }

  /** Formats the reply of a command for the client's protocol version. */
  static String of(Reply reply, boolean resp3) {
    if (reply instanceof Reply.Int number) {
      return Long.toString(number.number());
    }
    if (reply instanceof Reply.Status status) {
      return Bytes.fromLatin1("+" + status.text()).quoted();
    }
    if (reply instanceof Reply.Failure failure) {
      return Bytes.fromLatin1("-" + failure.text()).quoted();
    }
    if (reply instanceof Reply.Bulk bulk) {
      return bulk.text().quoted();
    }
    if (reply instanceof Reply.Verbatim verbatim) {
      return verbatim.text().quoted();
    }
    if (reply instanceof Reply.Real real) {
      return resp3 ? "(double) " + real.text().toLatin1() : real.text().quoted();
    }
    if (reply instanceof Reply.Bool bool) {
      return resp3 ? "#" + bool.truth() : bool.truth() ? "1" : "0";
    }
    return reply instanceof Reply.Aggregate many ? many(many, resp3) : resp3 ? "(null)" : "NULL";
  }

  private static String many(Reply.Aggregate many, boolean resp3) {
    List<String> elements = many.elements().stream().map(one -> of(one, resp3)).toList();
    if (resp3 && many.kind() == Reply.Kind.MAP) {
      return IntStream.range(0, elements.size() / 2)
          .mapToObj(i -> elements.get(2 * i) + " => " + elements.get(2 * i + 1))
          .collect(Collectors.joining(",", "{", "}"));
    }
    boolean isSet = resp3 && many.kind() == Reply.Kind.SET;
    return (isSet ? "~(" : "[") + String.join(",", elements) + (isSet ? ")" : "]");
  }
}
