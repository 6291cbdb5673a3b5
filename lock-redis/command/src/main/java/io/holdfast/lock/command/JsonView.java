package io.holdfast.lock.command;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Describes locks for programs: one JSON object in one line. */
final class JsonView {

  private static final Gson GSON =
      new GsonBuilder().serializeNulls().disableHtmlEscaping().create();

  private JsonView() {}

  static String of(LockList locks) {
    List<Object> entries = new ArrayList<>();
    for (LockList.Entry lock : locks.locks()) {
      Map<String, Object> entry = lock(lock.type(), lock.lockName());
      entry.put("holders", lock.holders().stream().map(JsonView::holder).toList());
      entry.put(
          "waiters",
          lock.waiters().stream()
              .map(one -> waiter(one.owner(), one.longestWait(), one.count()))
              .toList());
      entries.add(entry);
    }
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("locks", entries);
    json.put("clientsAsked", locks.clientsAsked());
    json.put("clientsAnswered", locks.clientsAnswered());
    json.put("hasMore", locks.hasMore());
    json.put("scanFailure", locks.scanFailure());
    json.put("complete", locks.isComplete());
    json.put("onlyClient", locks.isOnlyClient());
    return GSON.toJson(json) + "\n";
  }

  static String of(String lockName, Map<LockType, LockReport> reports) {
    List<Object> entries = new ArrayList<>();
    reports.forEach((type, report) -> {
      Map<String, Object> entry = lock(type, lockName);
      entry.put("holders", report.holders().stream().map(JsonView::holder).toList());
      entry.put(
          "waiters",
          report.waiters().stream().map(one -> waiter(one.owner(), one.waited(), 1)).toList());
      entry.put("expiresInMillis", report.remaining().toMillis());
      entry.put("highestFencingToken", report.highestFencingToken());
      entries.add(entry);
    });
    return GSON.toJson(Map.of("locks", entries)) + "\n";
  }

  static String of(LockType type, ForcedRelease released) {
    Map<String, @Nullable Object> json = new LinkedHashMap<>(lock(type, released.lockName()));
    json.put("released", released.wasHeld());
    json.put("owner", released.owner());
    json.put("handedOver", released.handedOver());
    json.put("fencingToken", released.fencingToken());
    return GSON.toJson(json) + "\n";
  }

  private static Map<String, Object> lock(LockType type, String lockName) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("name", lockName);
    json.put("type", Inspection.name(type));
    return json;
  }

  private static Map<String, @Nullable Object> holder(LockHolder holder) {
    Duration heldFor = holder.heldFor();
    Duration remaining = holder.remaining();
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("owner", holder.owner());
    json.put("heldForMillis", heldFor == null ? null : heldFor.toMillis());
    json.put("fencingToken", heldFor == null ? null : holder.fencingToken());
    json.put("permits", holder.permits());
    json.put("exclusive", holder.exclusive());
    json.put("retained", holder.retained());
    json.put("waitsFor", holder.waitsFor());
    json.put("state", holder.state().name().toLowerCase(Locale.ROOT));
    json.put("expiresInMillis", remaining == null ? null : remaining.toMillis());
    return json;
  }

  private static Map<String, Object> waiter(String owner, Duration waited, int count) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("owner", owner);
    json.put("waitedMillis", waited.toMillis());
    json.put("count", count);
    return json;
  }
}
