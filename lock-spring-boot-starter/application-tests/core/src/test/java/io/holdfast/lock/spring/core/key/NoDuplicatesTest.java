package io.holdfast.lock.spring.core.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.lock.spring.core.LockFixture;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.Principal;
import java.time.LocalDate;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.ui.Model;
import org.springframework.validation.BindingResult;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.multipart.MultipartFile;

/** Runs the recipe of docs/frameworks.md on the kinds of arguments that controllers have. */
@Tag("ci")
class NoDuplicatesTest extends LockFixture {

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final String JSON = "application/json";
  private static final String FIELDS = "application/x-www-form-urlencoded";
  private static final String MULTIPART = "multipart/form-data; boundary=end";
  private static final String FILE =
      """
      --end\r
      Content-Disposition: form-data; name="file"; filename="a.txt"\r
      \r
      $\r
      --end--\r
      """;

  private static ConfigurableApplicationContext application;

  /** Has no {@code toString()}. */
  static class Form {
    public String id;
    public LocalDate day;
    public Date time;

    @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
    public String password;
  }

  /** Its text omits the inherited fields, as Lombok's does. */
  static class SubForm extends Form {

    @Override
    public String toString() {
      return "SubForm()";
    }
  }

  record Upload(List<MultipartFile> file) {}

  @RestController
  @NoDuplicates
  static class Forms {

    @PostMapping("/form")
    public void form(@RequestBody Form form) {}

    @PostMapping("/sub-form")
    public void subForm(@RequestBody SubForm form) {}

    @PostMapping("/file")
    public void file(@RequestParam MultipartFile file) {}

    @PostMapping("/upload")
    public void upload(Upload upload, BindingResult errors, Model model) {}

    @PostMapping("/request")
    public void request(
        HttpServletRequest request,
        HttpServletResponse response,
        HttpSession session,
        Principal user) {}

    @PostMapping("/web-request")
    public void webRequest(WebRequest request, Locale locale, Optional<String> id) {}

    @PostMapping("/one")
    public void one() {}

    @PostMapping("/other")
    public void other() {}
  }

  @EnableAutoConfiguration
  @Import({Submits.class, Forms.class, DuplicateRequestTest.Errors.class})
  static class Application {

    @Bean
    Filter login() {
      return (request, response, chain) ->
          chain.doFilter(
              new HttpServletRequestWrapper((HttpServletRequest) request) {
                @Override
                public String getRemoteUser() {
                  return getHeader("User");
                }
              },
              response);
    }
  }

  @BeforeAll
  static void start() {
    application =
        new SpringApplicationBuilder(Application.class)
            .properties(longTimeouts())
            .properties(
                "spring.main.banner-mode=off",
                "server.address=127.0.0.1",
                "server.port=0",
                "duplicates.time=1h",
                "holdfast.lock.mistakes=fail",
                "holdfast.lock.redis.uri=" + redis().uri())
            .run();
  }

  @AfterAll
  static void stop() {
    application.close();
  }

  private static int post(String path, String body, String... headers) throws Exception {
    String port = application.getEnvironment().getProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .headers(headers)
            .POST(BodyPublishers.ofString(body))
            .build();
    return HTTP.send(request, BodyHandlers.discarding()).statusCode();
  }

  /** The two requests of a case differ in the digit that replaces {@code $}. */
  static Stream<Arguments> requests() {
    return Stream.of(
        arguments("/form", JSON, "{\"id\":\"$\"}"),
        arguments("/form", JSON, "{\"day\":\"2024-06-0$\"}"),
        arguments("/form", JSON, "{\"time\":$}"),
        arguments("/form", JSON, "{\"password\":\"java.lang.Object@$\"}"),
        arguments("/sub-form", JSON, "{\"id\":\"$\"}"),
        arguments("/file", MULTIPART, FILE),
        arguments("/upload", MULTIPART, FILE),
        arguments("/request", FIELDS, "id=$"),
        arguments("/web-request", FIELDS, "id=$"));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void visitor_isRefused_onlyForTheSameInput(String path, String type, String body)
      throws Exception {
    assertThat(post(path, body.replace('$', '1'), "Content-Type", type)).isEqualTo(200);

    assertThat(post(path, body.replace('$', '1'), "Content-Type", type)).isEqualTo(409);
    assertThat(post(path, body.replace('$', '2'), "Content-Type", type)).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({"User, ann, bob", "Cookie, JSESSIONID=1, JSESSIONID=2"})
  void anotherUserOrMethod_isNoDuplicate(String header, String one, String other) throws Exception {
    assertThat(post("/one", "", header, one)).isEqualTo(200);

    assertThat(post("/one", "", header, one)).isEqualTo(409);
    assertThat(post("/one", "", header, other)).isEqualTo(200);
    assertThat(post("/other", "", header, one)).isEqualTo(200);
  }
}
