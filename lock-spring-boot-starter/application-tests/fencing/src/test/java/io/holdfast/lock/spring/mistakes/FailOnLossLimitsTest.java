package io.holdfast.lock.spring.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.stereotype.Controller;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.context.request.async.StandardServletAsyncWebRequest;
import org.springframework.web.context.request.async.WebAsyncManager;
import org.springframework.web.context.request.async.WebAsyncTask;
import org.springframework.web.context.request.async.WebAsyncUtils;

/** Transaction managers that are no beans, and H2, which lets a read-only transaction write. */
@Tag("ci")
class FailOnLossLimitsTest {

  /** Has a transaction manager of its own. */
  static class Payments {
    private final TransactionTemplate template;

    Payments(DataSource database) {
      template = new TransactionTemplate(new JdbcTransactionManager(database));
    }

    @DistributedLock(name = "account", failOnLoss = true)
    public void pay(Runnable work) {
      template.executeWithoutResult(status -> work.run());
    }
  }

  /** Returns before Spring MVC runs its work. */
  @Controller
  static class Pages {
    @GetMapping
    @DistributedLock(name = "account", failOnLoss = true)
    public WebAsyncTask<?> show(Runnable work) {
      return new WebAsyncTask<>(Executors.callable(work));
    }
  }

  private static BankApplication app;

  private final Bank bank = app.bank;

  @BeforeAll
  static void start() {
    app = new BankApplication("jdbc:h2:mem:losses;DB_CLOSE_DELAY=-1", Access.JDBC);
  }

  @AfterAll
  static void stop() {
    app.close();
  }

  @BeforeEach
  void reset() {
    app.reset();
  }

  private static void depositAndLoseLock() {
    app.deposit();
    app.loseLock();
  }

  private static TransactionTemplate templateWithANewManager() {
    return new TransactionTemplate(
        new JdbcTransactionManager(app.context.getBean(DataSource.class)));
  }

  private void depositAndLoseLockIn(TransactionTemplate template) {
    bank.onlyFailingOnLoss(() -> template.executeWithoutResult(status -> depositAndLoseLock()));
  }

  private static void assertRolledBack(Runnable work) {
    assertThatThrownBy(work::run)
        .isInstanceOf(LeaseLostException.class)
        .hasMessageNotContaining("may be committed");
    assertThat(app.balance()).isZero();
  }

  @Test
  void managerInAFieldOfTheLockedBean_rollsBack() {
    Payments payments = app.context.getAutowireCapableBeanFactory().createBean(Payments.class);

    assertRolledBack(() -> payments.pay(FailOnLossLimitsTest::depositAndLoseLock));
  }

  @Test
  void managerOfATemplateBean_rollsBack() {
    TransactionTemplate template = templateWithANewManager();
    app.context.getAutowireCapableBeanFactory().initializeBean(template, "template");

    assertRolledBack(() -> depositAndLoseLockIn(template));
  }

  @Test
  void managerThatCannotBeFound_saysThatTheWorkMayBeCommitted() {
    assertThatThrownBy(() -> depositAndLoseLockIn(templateWithANewManager()))
        .isInstanceOf(LeaseLostException.class)
        .hasMessageStartingWith("The lease on lock 'account'")
        .hasMessageEndingWith("its work may be committed.");
    assertThat(app.balance()).isOne();
  }

  @Test
  void readOnlyTransactionThatWrites_rollsBack() {
    assertRolledBack(() ->
        bank.onlyFailingOnLoss(() -> bank.readOnly(FailOnLossLimitsTest::depositAndLoseLock)));
  }

  @Test
  void readOnlyTransaction_thatBeginsAfterTheLoss_returnsButCommitsNoWrite() {
    List<Integer> balances = new ArrayList<>();
    Runnable work =
        () -> {
          app.loseLock();
          bank.readOnly(app::deposit);
          bank.readOnly(() -> balances.add(app.balance()));
        };

    assertThatThrownBy(() -> bank.onlyFailingOnLoss(work)).isInstanceOf(LeaseLostException.class);

    assertThat(balances).containsExactly(0);
    assertThat(app.balance()).isZero();
  }

  /** Nothing fails such a task at its end, so a silent rollback would pass for a success. */
  @Test
  void readOnlyTransaction_inATaskOfSpringMvc_failsTheTask() throws Exception {
    Pages pages = app.context.getAutowireCapableBeanFactory().createBean(Pages.class);
    MockHttpServletRequest request = new MockHttpServletRequest();
    request.setAsyncSupported(true);
    WebAsyncManager mvc = WebAsyncUtils.getAsyncManager(request);
    mvc.setAsyncWebRequest(
        new StandardServletAsyncWebRequest(request, new MockHttpServletResponse()));
    mvc.setTaskExecutor(new TaskExecutorAdapter(Runnable::run));
    Runnable work =
        () -> {
          app.loseLock();
          bank.readOnly(app::deposit);
        };

    RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(request));
    try {
      mvc.startCallableProcessing(pages.show(work));
    } finally {
      RequestContextHolder.resetRequestAttributes();
    }

    assertThat(mvc.getConcurrentResult()).isInstanceOf(LeaseLostException.class);
    assertThat(app.balance()).isZero();
  }

  @Test
  void readOnlyTransactionOfTheCallerThatWrites_rollsBack() {
    assertRolledBack(() ->
        bank.readOnly(() -> {
          bank.failingOnLoss(app::deposit);
          app.loseLock();
        }));
  }

  @Test
  void readOnlyTransaction_afterACommit_doesNotFailTheCall() {
    bank.onlyFailingOnLoss(() -> {
      bank.inTransaction(app::deposit);
      bank.readOnly(app::loseLock);
    });

    assertThat(app.balance()).isOne();
  }

  @Test
  void readOnlyTransaction_inAnAfterCommitCallback_doesNotFailTheCall() {
    TransactionTemplate reader =
        new TransactionTemplate(app.context.getBean(PlatformTransactionManager.class));
    reader.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
    reader.setReadOnly(true);

    bank.failingOnLoss(() -> {
      app.deposit();
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              reader.executeWithoutResult(status -> app.loseLock());
            }
          });
    });

    assertThat(app.balance()).isOne();
  }

  @Test
  void readOnlyTransactionOfTheCaller_afterAMethodThatDeclaresNoWrite_doesNotFail() {
    Runnable work =
        () -> {
          bank.onlyFailingOnLoss(app::balance);
          app.loseLock();
        };

    assertThatNoException().isThrownBy(() -> bank.readOnly(work));
  }

  @Test
  void templateBeanThatIsAMock_isNotCalled() {
    TransactionTemplate template = mock(TransactionTemplate.class);

    app.context.getAutowireCapableBeanFactory().initializeBean(template, "mock");

    verify(template, never()).getTransactionManager();
  }
}
