package io.holdfast.lock.spring.actuate;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * The page in a real browser, as wide as a phone. {@code driver.html} uses it like a person and
 * reports what it has seen; the answers of the endpoint are those of {@code locks.json}.
 */
@EnabledIf("isBrowserInstalled")
@Tag("ci")
class LocksPageIT {

  private static final String BROWSER = "chromium";

  private static final String HOSTILE_NAME =
      "<img src=x onerror=\"document.title='x'\"> '&amp; </script> 注文👩‍💻" + "x".repeat(450);

  /** Its mark for right-to-left text is written out. */
  private static final String REPORT = "report\\u202etxt";

  private static final Map<String, String> SEEN = new HashMap<>();
  private static final CompletableFuture<String> RELEASE = new CompletableFuture<>();

  static boolean isBrowserInstalled() throws InterruptedException {
    try {
      return new ProcessBuilder(BROWSER, "--version")
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException e) {
      return false;
    }
  }

  @BeforeAll
  @Timeout(value = 10, unit = TimeUnit.MINUTES) // A browser starts slowly on a busy machine.
  static void usePage(@TempDir Path folder) throws Exception {
    CompletableFuture<String> seen = new CompletableFuture<>();
    AtomicBoolean fails = new AtomicBoolean();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", exchange -> send(exchange, 200, "text/html", read("driver.html")));
    server.createContext("/base/actuator/locks", exchange -> answer(exchange, fails.get()));
    server.createContext(
        "/fail",
        exchange -> {
          fails.set(true);
          send(exchange, 200, "text/plain", "");
        });
    server.createContext(
        "/seen",
        exchange -> {
          seen.complete(text(exchange.getRequestBody()));
          send(exchange, 200, "text/plain", "");
        });
    server.start();
    Process browser = browse(folder, "http://127.0.0.1:" + server.getAddress().getPort() + "/");
    try {
      CompletableFuture.anyOf(seen, browser.onExit())
          .completeOnTimeout("", 8, TimeUnit.MINUTES)
          .get();
      assertThat(seen)
          .as("the page's report; the browser's log:%n%s", Files.readString(folder.resolve("log")))
          .isCompleted();
      for (String field : seen.get().split("&", -1)) {
        String[] parts = field.split("=", 2);
        SEEN.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
      }
    } finally {
      List<ProcessHandle> helpers = browser.descendants().toList();
      browser.destroy();
      helpers.forEach(ProcessHandle::destroyForcibly);
      browser.waitFor();
      server.stop(0);
    }
    assertThat(SEEN).doesNotContainKey("error");
  }

  private static Process browse(Path folder, String address) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                BROWSER,
                "--headless",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-port=0", // Keeps it open after the page has loaded.
                "--user-data-dir=" + folder.resolve("profile")));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // Root cannot use the sandbox.
    }
    command.add(address);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("log").toFile())
        .start();
  }

  private static void answer(HttpExchange exchange, boolean fails) throws IOException {
    String query = String.valueOf(exchange.getRequestURI().getQuery());
    if (query.startsWith("name=beyond")) {
      send(exchange, 403, "text/plain", "");
    } else if (exchange.getRequestMethod().equals("DELETE")) {
      RELEASE.complete(query);
      send(exchange, 200, "application/json", "{\"outcome\": \"HANDED_OVER\"}");
    } else if (query.equals("html=true")) {
      send(
          exchange,
          200,
          "text/html",
          new String(new LocksPage().content(), StandardCharsets.UTF_8));
    } else if (query.equals("jobs=true")) {
      send(exchange, 200, "application/json", read("jobs.json"));
    } else if (fails) {
      send(exchange, 503, "application/json", "{\"unavailable\": \"Redis is away\"}");
    } else {
      String name = query.endsWith("filter=beyond") ? "beyond" : HOSTILE_NAME.replace("\"", "\\\"");
      send(exchange, 200, "application/json", read("locks.json").replace("{hostile}", name));
    }
  }

  private static void send(HttpExchange exchange, int status, String type, String body)
      throws IOException {
    exchange.getResponseHeaders().set("Content-Type", type + ";charset=UTF-8");
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  private static String read(String resource) throws IOException {
    try (InputStream in = LocksPageIT.class.getResourceAsStream(resource)) {
      return text(in);
    }
  }

  private static String text(InputStream in) throws IOException {
    return new String(in.readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void locks_areSortedByAge_afterDeadlocksAndSilentHolders() {
    assertThat(SEEN.get("names").split("\n", -1))
        .containsExactly(
            "order:1", "stock:7", "stuck", "old", HOSTILE_NAME, "young", REPORT, "seat:7a");
  }

  @Test
  void textFromNamesAndOwners_staysText() {
    assertThat(SEEN)
        .containsEntry("elementsFromNames", "0")
        .hasEntrySatisfying("owners", owners -> assertThat(owners).contains("<b>shop</b>@c:3"));
  }

  @Test
  void lock_showsItsHolderAndWaiters() {
    assertThat(SEEN.get("old").replace('\u00a0', ' '))
        .contains("shop@a:1", "3 h 12 min", "3 waiting, the first for 1 min 5 s");
  }

  @Test
  void holderOfSeveralPermits_showsTheirNumber() {
    assertThat(SEEN.get("semaphore")).contains("semaphore · 2 permits");
    assertThat(SEEN.get("old")).doesNotContain("permits", "readers");
  }

  @Test
  void job_showsWhereAndHowItsLastRunEnded_andWhyItWasSkipped() {
    assertThat(SEEN.get("jobs").replace('\u00a0', ' '))
        .contains("2 scheduled jobs, 1 with a problem", "cron 0 0 3 * * *", "<b>shop</b>@a:1")
        .contains("failed", "1 min 5 s", "IllegalStateException", "2026", "Skipped here")
        .contains("not scheduled here", "No run is known");
  }

  @Test
  void deadlock_isReported() {
    assertThat(SEEN.get("alarms").lines())
        .filteredOn(line -> line.startsWith("Deadlock"))
        .hasSize(2);
  }

  @Test
  void frozenHolder_hasItsName_itsRemainingTime_andAButton() {
    assertThat(SEEN.get("frozen").replace('\u00a0', ' '))
        .contains("shop@d:4", "does not answer", "expires in 2 h", "Release");
  }

  @Test
  void reservation_showsItsRemainingTime() {
    assertThat(SEEN.get("reserved").replace('\u00a0', ' ')).contains("reserved", "expires in 1 h");
  }

  @Test
  void page_namesServiceRedisAndPrefix() {
    assertThat(SEEN).containsEntry("where", "shop · redis://cache:6379 · prefix holdfast");
  }

  @Test
  void filter_withMoreLocksThanTheLimit_findsTheOthers() {
    assertThat(SEEN).containsEntry("beyond", "beyond");
  }

  @Test
  void emptyList_isExplained() {
    assertThat(SEEN).containsEntry("empty", "No lock matches the filter.");
  }

  @Test
  void releaseAndRefusal_haveDifferentColours() {
    assertThat(SEEN.get("resultColour")).isNotEmpty().isNotEqualTo(SEEN.get("refusalColour"));
  }

  @Test
  void silentProcess_isReported() {
    assertThat(SEEN.get("gaps")).startsWith("1 of 3 processes did not answer");
  }

  @Test
  void page_onAPhone_fitsItsWidth() {
    assertThat(SEEN).containsEntry("overflow", "0");
    assertThat(Double.parseDouble(SEEN.get("smallestButton"))).isGreaterThanOrEqualTo(44);
  }

  @Test
  void filter_findsAllWords_inLocksAndOwners() {
    assertThat(SEEN).containsEntry("filtered", "old");
  }

  @Test
  void release_isConfirmed_andConcernsOnlyTheShownOwner() {
    assertThat(SEEN.get("question")).contains("old", "shop@a:1 has held it for");
    assertThat(RELEASE).isCompletedWithValue("name=old&type=MUTEX&owner=shop@a:1");
    assertThat(SEEN).containsEntry("result", "Released old: the first waiter has it now.");
  }

  @Test
  void failure_isReported_andTheOldListStays() {
    assertThat(SEEN.get("failure")).startsWith("Redis is away. The list below is from ");
    assertThat(SEEN).containsEntry("afterFailure", "old");
  }
}
