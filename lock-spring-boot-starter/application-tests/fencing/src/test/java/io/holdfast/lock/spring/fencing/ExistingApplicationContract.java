package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.holdfast.lock.spring.DistributedLock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** The tests of a JPA application that locks inside its transactions, and has permitted that. */
@SpringBootTest(
    classes = ExistingApplicationContract.Application.class,
    properties = {
      "spring.jpa.hibernate.ddl-auto=create",
      "holdfast.lock.fencing.initialize-schema=always",
      "holdfast.lock.accepted-mistakes=entries"
    })
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SAME_THREAD)
@Transactional
abstract class ExistingApplicationContract {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @Import({Service.class, Controller.class})
  static class Application {}

  record Created(String text) {}

  @Transactional
  static class Service {
    @Autowired private Entries entries;

    @DistributedLock(name = "entry", key = "#{#text}", allowInTransaction = true)
    public void save(String text) {
      entries.save(Entry.of(text));
    }

    @DistributedLock(name = "entries")
    public void delete(Entry entry) {
      entries.delete(entry);
    }

    @DistributedLock(name = "entries")
    public void afterCounting(Runnable work) {
      entries.count();
      work.run();
    }

    @EventListener
    @DistributedLock(name = "copies", allowInTransaction = true)
    public void copy(Created event) {
      entries.save(Entry.of("copy of " + event.text()));
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void audit(String text) {
      entries.save(Entry.of(text));
    }
  }

  @Transactional
  static class Controller {
    @Autowired private Entries entries;
    @Autowired private Service service;
    @Autowired private ApplicationContext events;

    public void delete(String text) {
      service.delete(entries.findById(text).orElseThrow());
    }

    public void saveAll(List<String> texts) {
      texts.forEach(service::save);
    }

    public void create(String text) {
      entries.save(Entry.of(text));
      events.publishEvent(new Created(text));
    }
  }

  @Autowired Entries entries;
  @Autowired Service service;
  @Autowired private Controller controller;

  /** Lets the application begin and commit its own transactions. */
  void beginRequest() {
    TestTransaction.end();
  }

  @Test
  void controller_findsAndThenDeletes() {
    beginRequest();
    entries.save(Entry.of("old"));

    controller.delete("old");

    assertThat(entries.existsById("old")).isFalse();
  }

  @Test
  void controller_savesInALoop() {
    beginRequest();
    controller.saveAll(List.of("1", "2", "1", "3"));

    assertThat(entries.findAllById(List.of("1", "2", "3"))).hasSize(3);
  }

  @Test
  void listener_joinsTheTransactionOfItsPublisher() {
    beginRequest();
    controller.create("new");

    assertThat(entries.existsById("copy of new")).isTrue();
  }

  @Test
  void lockedMethod_callsAnotherOne() {
    beginRequest();
    service.afterCounting(() -> service.save("nested"));

    assertThat(entries.existsById("nested")).isTrue();
  }

  @Test
  void transactionalTest_insertsAndReadsFirst() {
    entries.save(Entry.of("fixture"));
    long before = entries.count();

    service.save("tested");

    assertThat(entries.count()).isEqualTo(before + 1);
  }

  /** With a test annotation, also what a late claim would refuse. */
  @TestPropertySource(
      properties = {
        "holdfast.lock.fenced=true",
        "spring.datasource.hikari.transaction-isolation=TRANSACTION_REPEATABLE_READ"
      })
  abstract static class InTestTransaction extends ExistingApplicationContract {
    @Override
    void beginRequest() {}

    @Test
    void lockedMethod_writesInAnInnerTransaction() {
      entries.count();

      assertThatCode(() -> service.afterCounting(() -> service.audit("audited")))
          .doesNotThrowAnyException();
    }
  }
}
