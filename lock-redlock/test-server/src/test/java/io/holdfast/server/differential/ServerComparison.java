package io.holdfast.server.differential;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the same random requests to an embedded and a real server, in pipelines, and compares the
 * replies and the final datasets.
 */
final class ServerComparison implements AutoCloseable {

  private static final int AT_ONCE = 100;

  private final ComparedServer embedded;
  private final ComparedServer real;

  ServerComparison(int embeddedPort, int realPort) {
    embedded = new ComparedServer(embeddedPort);
    real = new ComparedServer(realPort);
  }

  /**
   * Runs requests, starting with an empty keyspace.
   *
   * @param settings commands that both servers receive first, on each connection
   * @return the first difference, or null if there is none
   */
  @Nullable Difference play(List<List<String>> settings, List<List<String>> requests) {
    embedded.begin(settings);
    real.begin(settings);
    List<Comparison> queued = new ArrayList<>();
    int sent = 0;
    for (int i = 0; i < requests.size(); i++) {
      if (i == sent) {
        sent = send(requests, sent);
      }
      String embeddedResult = embedded.reply();
      String realResult = real.reply();
      List<String> request = requests.get(i);
      if (request.get(0).equals("DUMP")) {
        embedded.dumped(RawReply.parse(embeddedResult).value());
        real.dumped(RawReply.parse(realResult).value());
      }
      if (!embeddedResult.equals(realResult)
          && !isExpected(request, queued, embeddedResult, realResult)) {
        return new Difference(i, embeddedResult, realResult);
      }
      if (embeddedResult.equals("+QUEUED\r\n")) {
        queued.add(ExpectedDifferences.in(request));
      } else if (request.equals(List.of("MULTI")) && embeddedResult.equals("+OK\r\n")) {
        queued.clear();
      }
    }
    String embeddedResult = embedded.state();
    String realResult = real.state();
    return embeddedResult.equals(realResult)
        ? null
        : new Difference(requests.size() - 1, embeddedResult, realResult);
  }

  private static boolean isExpected(
      List<String> request, List<Comparison> queued, String embeddedResult, String realResult) {
    if (!request.get(0).equals("EXEC")) {
      Comparison comparison = ExpectedDifferences.in(request);
      return comparison.of(embeddedResult).equals(comparison.of(realResult));
    }
    List<RawReply> embeddedReplies = RawReply.parse(embeddedResult).elements();
    List<RawReply> realReplies = RawReply.parse(realResult).elements();
    boolean same = embeddedReplies.size() == queued.size() && realReplies.size() == queued.size();
    for (int i = 0; same && i < queued.size(); i++) {
      Comparison comparison = queued.get(i);
      same = embeddedReplies.get(i).text(comparison).equals(realReplies.get(i).text(comparison));
    }
    return same;
  }

  /** Sends some requests from an index on; returns the next index. */
  private int send(List<List<String>> requests, int from) {
    int to = from;
    while (to < requests.size() && to < from + AT_ONCE && (to == from || !restores(requests, to))) {
      List<String> request = requests.get(to++);
      embedded.request(filled(request));
      real.request(filled(request));
    }
    return to;
  }

  /** Returns whether the request needs an earlier reply. */
  private static boolean restores(List<List<String>> requests, int index) {
    List<String> request = requests.get(index);
    return request.contains(RandomArguments.OWN_DUMP)
        || request.contains(RandomArguments.REAL_DUMP);
  }

  private List<String> filled(List<String> request) {
    return request.stream()
        .map(arg ->
            arg.equals(RandomArguments.OWN_DUMP)
                ? embedded.dumped()
                : arg.equals(RandomArguments.REAL_DUMP) ? real.dumped() : arg)
        .toList();
  }

  @Override
  public void close() {
    embedded.close();
    real.close();
  }

  /**
   * A difference between the two servers.
   *
   * @param request the index of the request after which they differ
   * @param embedded the reply or dataset of the embedded server
   * @param real the reply or dataset of the real server
   */
  record Difference(int request, String embedded, String real) {}
}
