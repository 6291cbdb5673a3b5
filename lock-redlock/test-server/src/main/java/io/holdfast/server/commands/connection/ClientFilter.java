package io.holdfast.server.commands.connection;

import io.holdfast.server.engine.client.ClientRegistry;
import io.holdfast.server.engine.command.Call;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.command.Session;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;

/** Selects connections for CLIENT LIST and CLIENT KILL. */
final class ClientFilter {

  private Predicate<Session> condition = session -> true;

  boolean matches(Session session) {
    return condition.test(session);
  }

  private void and(Predicate<Session> another) {
    condition = condition.and(another);
  }

  /** Returns the clients that CLIENT LIST requests by ID, in that order and with repetitions. */
  static List<Session> listed(Call call, ClientRegistry clients) {
    Collection<Session> all = clients.all();
    if (call.size() == 2) {
      return List.copyOf(all);
    }
    if (call.size() == 4 && call.isOption(2, "type")) {
      return all.stream().filter(ofType(call, 3)).toList();
    }
    if (call.size() == 3 || !call.isOption(2, "id")) {
      throw CommandError.syntax();
    }
    List<Session> listed = new ArrayList<>();
    for (int i = 3; i < call.size(); i++) {
      Session session = clients.find(call.number(i, Long.MIN_VALUE + 1, "Invalid client ID"));
      if (session != null) {
        listed.add(session);
      }
    }
    return Collections.unmodifiableList(listed);
  }

  /** Parses an option of the newer form of CLIENT KILL, except SKIPME. */
  void addOption(Call call, int at) {
    String value = call.arg(at + 1).toLatin1();
    if (call.isOption(at, "id")) {
      long id = call.number(at + 1, 1, "client-id should be greater than 0");
      and(session -> session.id() == id);
    } else if (call.isOption(at, "addr")) {
      and(session -> session.peer().address().equals(value));
    } else if (call.isOption(at, "laddr")) {
      and(session -> session.peer().localAddress().equals(value));
    } else if (call.isOption(at, "type")) {
      and(ofType(call, at + 1));
    } else if (call.isOption(at, "maxage")) {
      long seconds = maxAge(call, at + 1);
      long now = call.nowMillis();
      and(session -> now - session.connectedAtMillis() >= seconds * 1_000);
    } else if (call.isOption(at, "user")) {
      if (!call.acl().isUser(call.arg(at + 1))) {
        throw new CommandError("ERR No such user '" + value + "'");
      }
      and(session -> value.equals(session.user()));
    } else {
      throw CommandError.syntax();
    }
  }

  private static long maxAge(Call call, int at) {
    long seconds = call.number(at, Long.MIN_VALUE, "maxage is not an integer or out of range");
    if (seconds <= 0) {
      throw new CommandError("ERR maxage should be greater than 0");
    }
    return Math.min(seconds, Long.MAX_VALUE / 1_000);
  }

  private static Predicate<Session> ofType(Call call, int at) {
    if (call.isOption(at, "normal")) {
      return session -> isClient(session) && session.subscriptions() == 0;
    }
    if (call.isOption(at, "pubsub")) {
      return session -> isClient(session) && session.subscriptions() > 0;
    }
    if (call.isOption(at, "master")) {
      return session -> session.role() == Session.Role.MASTER;
    }
    if (call.isOption(at, "replica") || call.isOption(at, "slave")) {
      return session -> session.role() == Session.Role.REPLICA;
    }
    throw new CommandError("ERR Unknown client type '" + call.arg(at).toLatin1() + "'");
  }

  private static boolean isClient(Session session) {
    return session.role() == Session.Role.CLIENT;
  }
}
