package io.holdfast.server.differential;

import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.server.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;

/** Creates a test for each sequence in the resource files, named by file and line. */
final class SequenceTests {

  /** Parsed files, because several tests use the same ones. */
  private static final Map<Path, List<Sequence>> PARSED = new ConcurrentHashMap<>();

  private SequenceTests() {}

  /**
   * Creates tests for all sequences in a subdirectory of {@code differential}; an empty name stands
   * for all.
   */
  static DynamicNode below(String directory, Consumer<Sequence> test) {
    return below(directory, 1, test);
  }

  /** Creates tests for every fifth sequence of each file, or for all in the profile {@code all}. */
  static DynamicNode sample(Consumer<Sequence> test) {
    return below("", Seeds.isAll() ? 1 : 5, test);
  }

  private static DynamicNode below(String directory, int stride, Consumer<Sequence> test) {
    URL root = SequenceTests.class.getResource("/differential/" + directory);
    try {
      return node(Path.of(Objects.requireNonNull(root, directory).toURI()), stride, test);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(directory, e);
    }
  }

  private static DynamicNode node(Path path, int stride, Consumer<Sequence> test) {
    String name = path.getFileName().toString();
    if (!Files.isDirectory(path)) {
      List<Sequence> all = PARSED.computeIfAbsent(path, Sequence::in);
      Stream<Sequence> sequences =
          IntStream.iterate(0, i -> i < all.size(), i -> i + stride).mapToObj(all::get);
      return dynamicContainer(
          name, path.toUri(), sequences.map(sequence -> test(name, sequence, test)));
    }
    try (Stream<Path> paths = Files.list(path)) {
      List<DynamicNode> nodes = paths.sorted().map(child -> node(child, stride, test)).toList();
      return dynamicContainer(name, nodes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static DynamicNode test(String file, Sequence sequence, Consumer<Sequence> test) {
    return dynamicTest(
        file + ":" + sequence.title(), sequence.source(), () -> test.accept(sequence));
  }
}
