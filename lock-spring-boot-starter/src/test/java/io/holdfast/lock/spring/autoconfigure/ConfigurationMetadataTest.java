package io.holdfast.lock.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.json.JsonParserFactory;

/** The metadata that editors show for the starter's properties. */
class ConfigurationMetadataTest {

  private static final String FILE = "/META-INF/spring-configuration-metadata.json";

  /**
   * Properties without a default value. Their descriptions say what happens if they are not set.
   */
  private static final Set<String> WITHOUT_DEFAULT =
      Set.of(
          "holdfast.lock.fail-on-loss",
          "holdfast.lock.max-hold",
          "holdfast.lock.max-waiters",
          "holdfast.lock.owner",
          "holdfast.lock.accepted-mistakes",
          "holdfast.lock.redis.accepted-hazards",
          "holdfast.lock.redis.cluster-nodes",
          "holdfast.lock.redis.sentinel.password",
          "holdfast.lock.redis.sentinel.username",
          "holdfast.lock.redis.ssl.bundle",
          "holdfast.lock.redis.uri",
          "holdfast.lock.redlock.longest-lease-time",
          "holdfast.lock.redlock.node-timeout",
          "holdfast.lock.redlock.nodes",
          "holdfast.lock.redlock.ssl.bundle");

  @SuppressWarnings("unchecked") // JSON has no types.
  private static List<Map<String, Object>> all() throws IOException {
    try (InputStream in = ConfigurationMetadataTest.class.getResourceAsStream(FILE)) {
      String json = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      return (List<Map<String, Object>>)
          (List<?>) JsonParserFactory.getJsonParser().parseMap(json).get("properties");
    }
  }

  /** Returns the starter's properties. Those of the endpoint are described by the actuator. */
  static List<Map<String, Object>> properties() throws IOException {
    return all().stream()
        .filter(property -> !((String) property.get("name")).startsWith("management."))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("properties")
  void property_hasADescription(Map<String, Object> property) {
    assertThat((String) property.get("description"))
        .isNotBlank()
        .endsWith(".")
        .doesNotStartWith("The ")
        .doesNotStartWith("A ");
  }

  @ParameterizedTest
  @MethodSource("properties")
  void property_hasADefaultValue_unlessItIsOptional(Map<String, Object> property) {
    String name = (String) property.get("name");
    boolean expected =
        !name.equals("holdfast.lock.previous.key-prefix")
            && !WITHOUT_DEFAULT.contains(name.replace(".previous.", "."));
    assertThat(property.get("defaultValue") != null).isEqualTo(expected);
  }

  @Test
  void healthCheck_hasItsProperty() throws IOException {
    assertThat(all())
        .anyMatch(property -> property.get("name").equals("management.health.locks.enabled"));
  }

  @Test
  void properties_matchTheRecord() throws IOException {
    Set<String> declared = new TreeSet<>();
    KnownProperty.all().forEach(property -> declared.add(property.name()));
    Set<String> documented = new TreeSet<>();
    properties().forEach(property -> documented.add((String) property.get("name")));
    assertThat(documented).isEqualTo(declared);
  }
}
