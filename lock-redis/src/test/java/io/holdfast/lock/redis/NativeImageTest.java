package io.holdfast.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A native image contains only the resources that the metadata in the jar lists. */
class NativeImageTest {

  private static final Path RESOURCES = Path.of("src", "main", "resources");
  private static final Path REFLECTION =
      RESOURCES.resolve("META-INF/native-image/io.holdfast/lock-redis/reflect-config.json");

  @Test
  void metadata_includesEveryScript() throws IOException {
    String metadata =
        Files.readString(
            RESOURCES.resolve("META-INF/native-image/io.holdfast/lock-redis/resource-config.json"));
    Matcher named = Pattern.compile("\"pattern\": \"(.+)\"").matcher(metadata);
    assertThat(named.find()).isTrue();
    String pattern = named.group(1).replace("\\\\", "\\");

    assertThat(scripts()).isNotEmpty().allMatch(script -> script.matches(pattern));
  }

  @Test
  void metadata_namesFieldsThatLettuceHas() throws Exception {
    Pattern name = Pattern.compile("\"name\": \"([^\"]+)\"");
    List<String> types =
        Files.readAllLines(REFLECTION).stream().filter(name.asPredicate()).toList();

    assertThat(types).isNotEmpty();
    for (String type : types) {
      List<String> names = name.matcher(type).results().map(found -> found.group(1)).toList();
      assertThat(Class.forName(names.get(0)).getDeclaredFields())
          .extracting(Field::getName)
          .filteredOn(names::contains)
          .hasSize(names.size() - 1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"../lock-api/src/main/java", "src/main/java"})
  void metadata_includesEachClassAndFieldThatIsLookedUp(Path sources) throws IOException {
    Pattern name = Pattern.compile("\"(\\w+\\.)+[A-Z]\\w*\"|(?<=Field\\(|\\.class, )\"\\w+\"");
    List<String> names = new ArrayList<>();
    try (Stream<Path> files = Files.walk(sources)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String code = Files.readString(file);
        if (code.contains("Class.forName(") || code.contains("getDeclaredField(")) {
          name.matcher(code).results().forEach(found -> names.add(found.group()));
        }
      }
    }

    assertThat(Files.readString(REFLECTION)).contains(names);
  }

  private static List<String> scripts() throws IOException {
    try (Stream<Path> files = Files.walk(RESOURCES)) {
      return files
          .map(file -> RESOURCES.relativize(file).toString().replace('\\', '/'))
          .filter(file -> file.endsWith(".lua"))
          .toList();
    }
  }
}
