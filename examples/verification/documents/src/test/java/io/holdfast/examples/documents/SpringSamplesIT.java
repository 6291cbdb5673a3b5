package io.holdfast.examples.documents;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.examples.documents.bank.Database;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.server.embedded.InMemoryRedis;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the samples for Spring together, in an application that fails on any mistake. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class SpringSamplesIT {

  private static InMemoryRedis redis;
  private static ConfigurableApplicationContext application;
  private static LockClient locks;

  /** The annotated locks under which the samples have done their work. */
  private static final List<String> HELD = new CopyOnWriteArrayList<>();

  @EnableAutoConfiguration
  @Import(Database.class)
  static class Application {

    @Bean
    SpringKeysCode.Accounts transfers() {
      return (from, to) -> work();
    }

    @Bean
    SpringCode.Bookings bookings() {
      return id -> work();
    }

    @Bean
    Supplier<String> tenant() {
      return () -> "acme";
    }
  }

  private static void work() {
    HeldLock.current().forEach(lock -> HELD.add(lock.name()));
  }

  @BeforeAll
  static void open() {
    redis = InMemoryRedis.start();
    application =
        start(
            redis,
            SpringCode.Service.class,
            SpringCode.Ported.class,
            SpringCode.Tenants.class,
            SpringKeysCode.class);
    locks = application.getBean(LockClient.class);
  }

  private static ConfigurableApplicationContext start(InMemoryRedis redis, Class<?>... samples) {
    return new SpringApplicationBuilder(Application.class)
        .sources(samples)
        .web(WebApplicationType.NONE)
        .run(
            "--holdfast.lock.mistakes=fail",
            "--holdfast.lock.redis.uri=" + redis.uri(),
            "--holdfast.lock.wait-time=0s",
            "--holdfast.lock.redis.request-timeout=10s",
            "--holdfast.lock.redis.connect-timeout=1m");
  }

  @AfterAll
  static void close() {
    application.close();
    redis.close();
  }

  @BeforeEach
  void forget() {
    HELD.clear();
  }

  private static void assertNeeds(String name, Runnable call) throws InterruptedException {
    call.run();
    locks
        .lock(name)
        .withLease(lease -> assertThatThrownBy(call::run).isInstanceOf(LockTimeoutException.class));
  }

  @Test
  void annotatedMethods_holdTheLocksThatThePagesName() {
    application.getBean(SpringKeysCode.class).transfer("a", "b");
    application.getBean(SpringCode.Ported.class).fromLock4j("berlin", 42, SpringSamplesIT::work);

    assertThat(HELD).containsExactly("account:a", "account:b", "order:berlin.42");
  }

  @Test
  void keyWithTheTenant_namesALockOfThatTenant() {
    application.getBean(SpringCode.Tenants.class).cancel(42);

    assertThat(HELD).containsExactly("booking:acme/42");
  }

  @Test
  void samples_thatWriteUnderOneLockName_areAllFencedOrAllUnfenced() {
    Pattern annotation = Pattern.compile("(@DistributedLock\\(name = .*)");
    Map<String, Set<Boolean>> fenced =
        Document.all().stream()
            .flatMap(document -> document.find(annotation).stream())
            .filter(line -> !line.contains("LockKind.READ")) // A reader cannot be fenced.
            .collect(
                groupingBy(
                    line -> line.split("\"", -1)[1],
                    mapping(line -> line.contains("fenced = true"), toSet())));

    assertThat(fenced)
        .containsKeys("account", "concert")
        .allSatisfy((name, values) -> assertThat(values).as(name).hasSize(1));
  }

  @Test
  void projection_locksEachLine() throws Exception {
    var order =
        new SpringCode.Order(List.of(new SpringCode.Line("salt"), new SpringCode.Line("tea")));

    assertNeeds("stock:tea", () -> application.getBean(SpringCode.Service.class).pack(order));
  }

  @Test
  void ownAnnotation_locks() throws Exception {
    assertNeeds("order:7", () -> application.getBean(SpringCode.Ported.class).withOwnAnnotation(7));
  }

  @Test
  void transactionsInsideALock_areNoMistake() throws Exception {
    TransactionTemplate transactions = application.getBean(TransactionTemplate.class);
    List<Object> done = new ArrayList<>();

    new RedissonCode(null, locks, (order, token) -> done.add(order)).ported(transactions);

    assertThat(done).containsExactly("42");
  }

  @Test
  void digestOfAList_acceptsEachKeyOfLock4j() {
    SpringCode.Ported service = application.getBean(SpringCode.Ported.class);

    service.withAnyKey(null, List.of(), SpringSamplesIT::work);
    service.withAnyKey(" ", List.of(), SpringSamplesIT::work);
    service.withAnyKey(
        "a\n".repeat(500), IntStream.range(0, 200).boxed().toList(), SpringSamplesIT::work);

    assertThat(HELD).hasSize(3).doesNotHaveDuplicates();
  }
}
