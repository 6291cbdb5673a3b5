package io.holdfast.server.differential;

import static org.awaitility.Awaitility.await;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.testing.RespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The client sessions of one sequence on one server. */
final class SequenceSessions implements AutoCloseable {

  private final int port;
  private final int protocol;
  private final RespClient admin;
  private final Map<String, RespClient> sessions = new HashMap<>();
  private final Map<String, String> ids = new HashMap<>();

  /**
   * Starts without sessions.
   *
   * @param protocol the version of RESP
   * @param admin a connection that checks whether other sessions are blocked
   */
  SequenceSessions(int port, int protocol, RespClient admin) {
    this.port = port;
    this.protocol = protocol;
    this.admin = admin;
  }

  /** Runs the steps; returns the result of each, with equal results in a row once. */
  List<List<String>> play(List<Step> steps) {
    if (!steps.stream().allMatch(Step::allowsPipelining)) {
      return steps.stream().map(this::act).toList();
    }
    RespClient session = session(steps.get(0));
    session.requestAll(
        steps.stream().flatMap(step -> step.requests().stream()).map(SequenceSessions::raw));
    return steps.stream().map(step -> outcomes(step, request -> session.reply())).toList();
  }

  /** Runs the step; returns its results, with equal results in a row once. */
  List<String> act(Step step) {
    RespClient session = session(step);
    if (step.requests().isEmpty()) {
      return List.of(describe(step, session.reply()));
    }
    return outcomes(
        step,
        request -> {
          session.requestAll(Stream.of(request).map(SequenceSessions::raw));
          boolean waits = !step.session().isEmpty() && waits(session, step.session());
          return waits ? null : session.reply();
        });
  }

  private static List<String> outcomes(Step step, Function<List<Bytes>, @Nullable String> replyTo) {
    List<String> outcomes = new ArrayList<>();
    for (List<Bytes> request : step.requests()) {
      String reply = replyTo.apply(request);
      String outcome = reply == null ? "(waits)" : describe(step, reply);
      if (outcomes.isEmpty() || !outcome.equals(outcomes.get(outcomes.size() - 1))) {
        outcomes.add(outcome);
      }
    }
    return outcomes;
  }

  private RespClient session(Step step) {
    return sessions.computeIfAbsent(step.session(), this::connect);
  }

  private static byte[][] raw(List<Bytes> request) {
    return request.stream().map(Bytes::array).toArray(byte[][]::new);
  }

  private static String describe(Step step, String reply) {
    return reply.isEmpty() ? "(closed)" : step.comparison().of(reply).replace("\r\n", " ");
  }

  private RespClient connect(String name) {
    RespClient session = RespClient.connect(port);
    if (protocol != 2) {
      session.command("HELLO", Integer.toString(protocol));
    }
    if (!name.isEmpty()) { // Only named sessions may block.
      ids.put(name, session.command("CLIENT", "ID").substring(1).strip());
    }
    return session;
  }

  /**
   * Waits until the session has a reply, is blocked or is closed; returns whether it is blocked.
   */
  private boolean waits(RespClient session, String name) {
    boolean[] waits = new boolean[1];
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(1))
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          String client = admin.command("CLIENT", "LIST", "ID", ids.get(name));
          waits[0] = client.contains("flags=b");
          boolean isClosed = !client.contains("id=");
          return waits[0] || isClosed || session.hasReply();
        });
    return waits[0];
  }

  @Override
  public void close() {
    sessions.values().forEach(RespClient::close);
  }
}
