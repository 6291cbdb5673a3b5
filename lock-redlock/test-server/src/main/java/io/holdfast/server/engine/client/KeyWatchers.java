package io.holdfast.server.engine.client;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.engine.command.WatchedKeys;
import io.holdfast.server.keyspace.Database;
import io.holdfast.server.keyspace.Entry;
import io.holdfast.server.keyspace.Keyspace;
import io.holdfast.server.keyspace.KeyspaceListener;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Index of watched keys, for the optimistic locks of WATCH. */
public final class KeyWatchers implements KeyspaceListener {

  private final Keyspace keyspace;
  private final Map<WatchedKeys.Place, Set<Session>> watchers = new HashMap<>();

  public KeyWatchers(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Watches a key in the session's database until its EXEC. */
  public void watch(Session session, Bytes key) {
    Database database = keyspace.database(session.database().index());
    WatchedKeys.Place place = new WatchedKeys.Place(database.index(), key);
    if (watchers.computeIfAbsent(place, any -> new LinkedHashSet<>()).add(session)) {
      session.watched().add(place, !database.isAlive(database.peek(key)));
    }
  }

  /** Returns whether a watched key of the session has changed or expired. */
  public boolean isTouched(Session session) {
    WatchedKeys watched = session.watched();
    for (WatchedKeys.Place place : watched.places()) {
      Database database = keyspace.database(place.database());
      Entry entry = database.peek(place.key());
      if (entry != null && !database.isAlive(entry) && !watched.isGone(place)) {
        return true;
      }
    }
    return watched.isTouched();
  }

  /** Stops watching all keys of the session. */
  public void unwatch(Session session) {
    for (WatchedKeys.Place place : session.watched().places()) {
      watchers.computeIfPresent(
          place,
          (any, sessions) -> {
            sessions.remove(session);
            return sessions.isEmpty() ? null : sessions;
          });
    }
    session.watched().clear();
  }

  /** The removal of a key that had already expired when it was watched is not a change. */
  @Override
  public void changed(Database database, Bytes key) {
    if (watchers.isEmpty()) {
      return;
    }
    WatchedKeys.Place place = new WatchedKeys.Place(database.index(), key);
    for (Session session : watchers.getOrDefault(place, Set.of())) {
      if (!session.watched().isGone(place) || database.peek(key) != null) {
        session.watched().touch();
      }
    }
  }

  /** A key that is missing in both databases does not change. */
  @Override
  public void replacing(Database database, @Nullable Database other) {
    watchers.forEach((place, sessions) -> {
      if (place.database() == database.index()) {
        boolean comes = other != null && other.isAlive(other.peek(place.key()));
        sessions.forEach(session -> session.watched().replaced(place, comes));
      }
    });
  }
}
