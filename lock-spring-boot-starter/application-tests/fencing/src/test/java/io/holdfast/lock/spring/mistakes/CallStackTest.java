package io.holdfast.lock.spring.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Findings name the application's methods, and not the frames of Spring between them. */
@Tag("ci")
class CallStackTest {

  private static void beginAndCall(BankApplication app) {
    var template = new TransactionTemplate(app.context.getBean(PlatformTransactionManager.class));
    template.executeWithoutResult(status -> call(app));
  }

  private static void call(BankApplication app) {
    app.bank.locked(app::deposit);
  }

  @Test
  void finding_namesTheCallersOfATemplateAndOfAProxy() {
    try (BankApplication app =
        new BankApplication(
            "jdbc:h2:mem:stack;DB_CLOSE_DELAY=-1", Access.JDBC, "holdfast.lock.mistakes=warn")) {
      beginAndCall(app);

      String type = CallStackTest.class.getName();
      assertThat(app.findings())
          .extracting(Finding::problem)
          .singleElement()
          .asString()
          .contains(
              "the transaction of " + type + ".beginAndCall,", "called from " + type + ".call(");
    }
  }
}
