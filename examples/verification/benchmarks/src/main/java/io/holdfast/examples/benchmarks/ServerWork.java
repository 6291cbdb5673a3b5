package io.holdfast.examples.benchmarks;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The CPU time for each request in the embedded server compared with a real one, while {@code
 * redis-benchmark} sends requests on fifty connections.
 */
final class ServerWork implements Case {

  private static final String COMPARE_AND_DELETE =
      """
      if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end
      return 0
      """;
  private static final int CONNECTIONS = 50;
  private static final int KEYS = 10_000;
  private static final int WARM_UP_TOGETHER = 16;
  private static final int PIPELINE_FACTOR = 4; // Pipelining needs more requests for the same time.

  private final int pipeline;

  /** Sends that number of pipelined requests on each connection. */
  ServerWork(int pipeline) {
    this.pipeline = pipeline;
  }

  /** A request, as arguments of {@code redis-benchmark}. */
  private record Request(String name, List<String> words) {
    static Request of(String command) {
      return new Request(command, List.of("-t", command.toLowerCase(Locale.ROOT)));
    }
  }

  @Override
  public String title() {
    return "CPU of the server for a request, -P " + pipeline;
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    List<Request> requests = new ArrayList<>();
    for (String command : List.of("SET", "GET", "INCR", "LPUSH", "ZADD", "HSET")) {
      requests.add(Request.of(command));
    }
    requests.add(
        new Request(
            "EVALSHA of compare-and-delete",
            List.of("EVALSHA", prepare(lab), "1", "key:__rand_int__", "token")));
    int count = lab.effort().requests;
    for (Request request : requests) { // Warms up the code that all commands use.
      Rounds.interleave(
          1,
          lab.servers(),
          server -> runRequests(server, request, PIPELINE_FACTOR * count, WARM_UP_TOGETHER));
    }
    for (Request request : requests) {
      measure(lab, request, pipeline == 1 ? count : PIPELINE_FACTOR * count, report);
    }
  }

  private static String prepare(Lab lab) {
    String digest = "";
    for (ServerProcess server : lab.servers()) {
      RedisClient client = RedisClient.create(server.uri());
      try (StatefulRedisConnection<String, String> connection = client.connect()) {
        digest = connection.sync().scriptLoad(COMPARE_AND_DELETE);
      } finally {
        Shutdown.of(client);
      }
    }
    return digest;
  }

  private void measure(Lab lab, Request request, int count, Report report) throws Exception {
    Series cpu =
        new Series(
            "%s, %d connections, -P %d: CPU of the server"
                .formatted(request.name(), CONNECTIONS, pipeline),
            "us a request");
    Rounds.interleave(
        lab.effort().fewRounds(),
        lab.servers(),
        server -> {
          Duration before = server.cpu();
          runRequests(server, request, count, pipeline);
          cpu.add(server.kind(), server.cpu().minus(before).toNanos() / 1e3 / count);
        });
    report.add(cpu);
    double ratio = cpu.ratio(lab.embedded().kind(), lab.real().kind());
    report.add(
        Row.measured(
            cpu.title() + " against redis-server",
            Report.times(ratio),
            "%s us against %s us"
                .formatted(
                    Report.figure(cpu.median(lab.embedded().kind())),
                    Report.figure(cpu.median(lab.real().kind())))));
  }

  private static void runRequests(ServerProcess server, Request request, int count, int pipeline)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("redis-benchmark", "-q"));
    command.addAll(List.of("-p", Integer.toString(server.port())));
    command.addAll(List.of("-c", Integer.toString(CONNECTIONS), "-P", Integer.toString(pipeline)));
    command.addAll(List.of("-n", Integer.toString(count), "-r", Integer.toString(KEYS)));
    command.addAll(request.words());
    runRedisBenchmark(command);
  }

  /** Runs that command line of redis-benchmark, and fails if the program does. */
  static void runRedisBenchmark(List<String> command) throws IOException, InterruptedException {
    int status =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start()
            .waitFor();
    if (status != 0) {
      throw new BenchmarkException("redis-benchmark ended with status " + status);
    }
  }
}
