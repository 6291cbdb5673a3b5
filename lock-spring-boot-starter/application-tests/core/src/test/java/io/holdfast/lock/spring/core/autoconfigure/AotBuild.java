package io.holdfast.lock.spring.core.autoconfigure;

import io.holdfast.server.embedded.InMemoryRedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.api.sync.RedisCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.aot.AotDetector;

/** One build of the {@link ReportingApplication} with Spring's AOT processing. */
final class AotBuild implements AutoCloseable {

  private final OwnClassPath classPath;
  private final RedisClient client = RedisClient.create();
  private final Map<String, RedisCommands<String, String>> servers = new TreeMap<>();

  /**
   * Builds the application.
   *
   * @param servers those in which a run looks for the lock, by name
   * @param properties those that are set at build time
   */
  AotBuild(Path folder, Map<String, InMemoryRedis> servers, String... properties) throws Exception {
    Path classes = folder.resolve("classes");
    String[] arguments = Stream.of(properties).map(each -> "--" + each).toArray(String[]::new);
    try (OwnClassPath build = OwnClassPath.without("kotlin")) {
      build.call(ReportingApplication.class, "prepare", folder.toString(), arguments);
      build.compile(folder.resolve("sources"), classes);
      this.classPath = build.withFirst(classes);
    }
    servers.forEach((name, server) ->
        this.servers.put(name, client.connect(RedisURI.create(server.uri())).sync()));
  }

  /** Runs the application with or without the generated code, and returns its report. */
  String run(boolean withAot, Map<String, ?> file, Map<String, ?> variables) throws Exception {
    // An earlier run with a timeout of a few milliseconds may have left its lock behind.
    servers.values().forEach(RedisCommands::flushall);
    Supplier<String> probe = this::findLock;
    System.setProperty(AotDetector.AOT_ENABLED, String.valueOf(withAot));
    try {
      return (String) classPath.call(ReportingApplication.class, "run", file, variables, probe);
    } finally {
      System.clearProperty(AotDetector.AOT_ENABLED);
    }
  }

  /** Does not use KEYS, because Lettuce has changed the signature of that method. */
  private String findLock() {
    ScanArgs lock = ScanArgs.Builder.matches("*{report}").limit(1000);
    return servers.entrySet().stream()
        .flatMap(server ->
            server.getValue().scan(lock).getKeys().stream().map(key -> server.getKey() + "/" + key))
        .toList()
        .toString();
  }

  @Override
  public void close() throws IOException {
    client.shutdown();
    classPath.close();
  }
}
