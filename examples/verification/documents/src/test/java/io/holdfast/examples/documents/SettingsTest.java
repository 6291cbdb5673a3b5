package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.metrics.LockMeter;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redlock.RedLocks;
import io.holdfast.lock.spring.autoconfigure.LockProperties;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ByteArrayResource;
import org.yaml.snakeyaml.Yaml;

/** Checks that the settings in the documents exist in the starter and the builders. */
class SettingsTest {

  private static final String PREFIX = "holdfast.lock";
  private static final Document REFERENCE = Document.named("docs/options.md");

  private static final Pattern NAMED =
      Pattern.compile("(?<![\\w.-])(holdfast\\.lock(?:\\.[a-z][a-z-]*)+)(?![\\w(])");

  private static final Pattern DECLARED =
      Pattern.compile("\"name\": \"(holdfast\\.lock[^\"]*)\",\\s+\"type\": \"([^\"]*)\"");

  /** The properties in the configuration metadata. */
  private static Set<String> properties(boolean withGroups) throws IOException {
    Set<String> names = new TreeSet<>();
    List<URL> found =
        Collections.list(
            SettingsTest.class
                .getClassLoader()
                .getResources("META-INF/spring-configuration-metadata.json"));
    for (URL url : found) {
      try (InputStream stream = url.openStream()) {
        DECLARED
            .matcher(new String(stream.readAllBytes(), StandardCharsets.UTF_8))
            .results()
            .filter(
                match -> withGroups || !match.group(2).startsWith("io.holdfast.lock.spring.auto"))
            .forEach(match -> names.add(match.group(1)));
      }
    }
    assertThat(names).contains("holdfast.lock.lease-time");
    return names;
  }

  @Test
  void propertiesInTheDocuments_exist() throws IOException {
    Set<String> known = new TreeSet<>(properties(true));
    Stream.of(LockMeter.values()).map(LockMeter::meterName).forEach(known::add);
    known.add(LockMeter.OBSERVATION);
    List<String> unknown = new ArrayList<>();
    for (Document document : Document.all()) {
      List<String> names = new ArrayList<>(document.find(NAMED));
      for (String block : document.code("yaml")) {
        names.addAll(flattened("", new Yaml().load(block)));
      }
      for (String name : names) {
        if (name.startsWith(PREFIX + ".") && !known.contains(name)) {
          unknown.add(document + ": " + name);
        }
      }
    }
    assertThat(unknown).isEmpty();
  }

  /** Spring Boot reads each sample, and has a use for each of its values. */
  @Test
  void yamlSamples_areBound() throws IOException {
    BindHandler strict = new NoUnboundElementsBindHandler(BindHandler.DEFAULT);
    ConfigurationPropertyName previous = ConfigurationPropertyName.of(PREFIX + ".previous");
    List<String> samples =
        Document.all().stream().flatMap(document -> document.code("yaml").stream()).toList();
    assertThat(samples).isNotEmpty();
    for (String sample : samples) {
      var yaml = new ByteArrayResource(sample.getBytes(StandardCharsets.UTF_8));
      ConfigurationPropertySource source =
          ConfigurationPropertySources.from(new YamlPropertySourceLoader().load("sample", yaml))
              .iterator()
              .next();
      Binder binder = new Binder(source.filter(name -> !previous.isAncestorOf(name)));

      binder.bindOrCreate(PREFIX, Bindable.of(LockProperties.class), strict);
      // The previous side of a move has a part of the same properties.
      new Binder(source).bindOrCreate(previous, Bindable.of(LockProperties.class), strict);
      SslProperties ssl =
          binder.bindOrCreate("spring.ssl", Bindable.of(SslProperties.class), strict);

      assertThat(flattened("", new Yaml().load(sample)))
          .allMatch(name -> name.startsWith(PREFIX) || name.startsWith("spring.ssl."));
      binder
          .bind(PREFIX + ".redis.ssl.bundle", String.class)
          .ifBound(bundle -> assertThat(ssl.getBundle().getPem()).containsKey(bundle));
    }
  }

  @Test
  void settingsToCopy_areComplete() {
    assertThat(REFERENCE.code("yaml"))
        .isNotEmpty()
        .allSatisfy(block ->
            assertThat(flattened("", new Yaml().load(block))).contains(PREFIX + ".key-prefix"));
  }

  private static List<String> flattened(String path, Object value) {
    if (!(value instanceof Map<?, ?> map)) {
      return List.of(path);
    }
    List<String> names = new ArrayList<>();
    map.forEach((key, inner) ->
        names.addAll(flattened(path.isEmpty() ? "" + key : path + "." + key, inner)));
    return Collections.unmodifiableList(names);
  }

  @Test
  void reference_hasEachProperty() throws IOException {
    // The reference says once that the previous side of a move has the same properties.
    List<String> names =
        properties(false).stream()
            .map(name -> name.replaceFirst("\\.previous\\.(redis|redlock)\\.", ".$1."))
            .toList();

    assertThat(REFERENCE.spans()).containsAll(names);
  }

  @Test
  void reference_hasEachOptionOfTheBuilders() {
    List<String> options =
        Stream.of(LockOptions.Builder.class, RedisLocks.Builder.class, RedLocks.Builder.class)
            .flatMap(builder -> Arrays.stream(builder.getDeclaredMethods()))
            .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
            .map(Method::getName)
            .filter(name -> !List.of("build", "start").contains(name)) // These are not API.
            .distinct()
            .toList();
    List<String> documented =
        REFERENCE.spans().stream().map(span -> span.replaceAll("\\(.*", "")).toList();
    assertThat(documented).containsAll(options);
  }
}
