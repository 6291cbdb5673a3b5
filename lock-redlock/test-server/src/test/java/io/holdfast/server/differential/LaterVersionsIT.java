package io.holdfast.server.differential;

import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Features newer than Redis 7.0, the version that the other tests compare with. The transcripts
 * below {@code later} contain the expected replies: those of 7.2 are from Valkey 8.0, those of 7.4
 * and 8.0 from Redis 8.0, and those of 8.2 and 8.4 from Redis 8.6. The latter are compared with the
 * installed server if it has that version.
 */
@Tag("ci")
class LaterVersionsIT {

  private static final Set<String> WORDED_AS_RECORDED = Set.of("8.2", "8.4");

  @TestFactory
  Stream<DynamicNode> repliesOfEachVersion_matchTheTranscripts()
      throws IOException, URISyntaxException {
    Path root = Path.of(Objects.requireNonNull(getClass().getResource("/later")).toURI());
    return children(root).stream().map(LaterVersionsIT::ofVersion);
  }

  private static DynamicNode ofVersion(Path directory) {
    String version = directory.getFileName().toString();
    boolean isReal = WORDED_AS_RECORDED.contains(version) && RealRedis.isAtLeast(version);
    Stream<DynamicNode> files =
        children(directory).stream()
            .map(file ->
                dynamicContainer(
                    file.getFileName().toString(),
                    Transcript.in(file).stream()
                        .flatMap(one ->
                            isReal
                                ? Stream.of(test(version, one), realTest(one))
                                : Stream.of(test(version, one)))));
    return dynamicContainer(version, files);
  }

  private static DynamicNode realTest(Transcript transcript) {
    return dynamicTest(
        "[real] " + transcript.sequence().title(),
        () -> {
          try (RealRedis redis = RealRedis.start();
              SequenceRunner runner = new SequenceRunner(redis.port())) {
            assertReplies(runner, transcript);
          }
        });
  }

  private static DynamicNode test(String version, Transcript transcript) {
    return dynamicTest(
        transcript.sequence().title(),
        () -> {
          try (InMemoryRedis redis =
                  InMemoryRedis.builder().config("server-version", version).start();
              SequenceRunner runner = new SequenceRunner(redis.port())) {
            assertReplies(runner, transcript);
          }
        });
  }

  private static void assertReplies(SequenceRunner runner, Transcript transcript) {
    Sequence sequence = transcript.sequence();
    Replies.assertSame(sequence.title(), () -> Transcript.run(runner, sequence), transcript::text);
  }

  private static List<Path> children(Path directory) {
    try (Stream<Path> paths = Files.list(directory)) {
      return paths.sorted().toList();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
