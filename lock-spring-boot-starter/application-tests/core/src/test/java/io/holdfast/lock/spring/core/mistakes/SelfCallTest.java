package io.holdfast.lock.spring.core.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.AopContext;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.StringUtils;

/** Which calls of a bean's own locked methods are reported at startup. */
@Tag("ci")
class SelfCallTest extends LockFixture {

  static class Shipping {
    @DistributedLock(name = "order", key = "#{#id}")
    public long ship(long id) {
      return id;
    }
  }

  abstract static class Template<T> extends Shipping {
    public void fromSuperclass(T value) {
      handle(value);
    }

    public abstract void handle(T value);
  }

  interface Task {
    void run();

    default void fromInterface() {
      run();
    }
  }

  static class Wrong extends Template<String> implements Task {
    Wrong() {
      run();
    }

    @Override
    @DistributedLock("handle")
    public void handle(String value) {}

    @Override
    @DistributedLock("task")
    public void run() {}

    public void directly() {
      ship(1);
    }

    public void inLambda(List<Long> ids) {
      ids.forEach(id -> ship(id + 1));
    }

    public void byReference(List<Long> ids) {
      ids.forEach(this::ship);
    }

    public void throughVariable() {
      Shipping same = this;
      same.ship(1);
    }

    public void inHandler(Runnable work) {
      try {
        work.run();
      } catch (IllegalStateException e) {
        ship(1);
      }
    }

    public void afterBranches(int kind, long[] ids, double share) {
      ship(
          switch (kind) {
            case 1 -> ids[0]++;
            case 2 -> (long) (share * 2.5);
            default -> share > 1 ? new int[kind][2].length : ("a" + kind).length();
          });
    }

    public void withHelpers() {
      inHelper();
      inStaticHelper(1, this);
    }

    private void inHelper() {
      ship(1);
    }

    private static void inStaticHelper(long id, Wrong bean) {
      bean.ship(id);
    }

    @DistributedLock("other")
    public void underAnotherName() {
      ship(1);
    }

    @DistributedLock(name = "order", key = "#{#from}")
    public void underAnotherKey(long from, long to) {
      ship(to);
    }
  }

  static class WrongInside extends Shipping {
    class Inner {
      void inInnerClass() {
        ship(1);
      }
    }

    public Inner create() {
      return new Inner();
    }
  }

  static class Right extends Shipping implements Function<Long, Long> {
    @Autowired @Lazy Right self;

    public void throughInjectedSelf() {
      self.ship(1);
    }

    public void throughCurrentProxy() {
      ((Right) AopContext.currentProxy()).ship(1);
    }

    public void onEither(Right other) {
      (other == null ? this : other).ship(1);
    }

    public void onAnotherWithThisOnTheStack(Right other) {
      note(other.ship(hashCode()));
    }

    public void note(long id) {}

    public final void onTheProxy() {
      ship(1);
    }

    @Override
    public long ship(long id) {
      return id > 0 ? ship(id - 1) : super.ship(id);
    }

    @Override
    @DistributedLock(name = "order", key = "#{#id}")
    public Long apply(Long id) {
      return helper(id);
    }

    protected long helper(long id) {
      return ship(id);
    }

    @DistributedLock(name = "order", key = "#{#orderId}")
    @DistributedLock("stock")
    public void underTheSameLock(long orderId) {
      ship(orderId);
    }

    @DistributedLock(name = "prices", kind = LockKind.WRITE)
    public void write() {
      read();
    }

    @DistributedLock(name = "prices", kind = LockKind.READ)
    public void read() {}
  }

  @DistributedLock("all")
  static class RightAsAWhole {
    RightAsAWhole() {
      first();
    }

    public void first() {
      second();
    }

    public String second() {
      return "second";
    }

    @Override
    public String toString() {
      return second();
    }
  }

  static class RightByOverride implements Task {
    @Override
    @DistributedLock("task")
    public void run() {}

    @Override
    public void fromInterface() {}
  }

  private static List<Finding> findingsOf(Class<?>... beans) {
    List<Finding> found = new ArrayList<>();
    application()
        .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
        .withPropertyValues("holdfast.lock.mistakes=warn")
        .withUserConfiguration(beans)
        .run(context -> found.addAll(context.getBean(Mistakes.class).findings()));
    return found;
  }

  @Test
  void callsOnThis_areReportedOnceEach() {
    assertThat(findingsOf(Wrong.class, WrongInside.class))
        .map(finding -> StringUtils.unqualify(finding.place()))
        .containsExactlyInAnyOrder(
            "<init>",
            "fromSuperclass",
            "fromInterface",
            "directly",
            "inLambda",
            "byReference",
            "throughVariable",
            "inHandler",
            "afterBranches",
            "inHelper",
            "inStaticHelper",
            "underAnotherName",
            "underAnotherKey",
            "inInnerClass");
  }

  @Test
  void finding_namesTheLineAndTheLockedMethod() {
    assertThat(findingsOf(WrongInside.class).get(0).problem())
        .containsPattern(
            "inInnerClass\\(SelfCallTest.java:\\d+\\) calls \\S+WrongInside.ship on this");
  }

  @Test
  void callsThatHaveTheirLock_areNotReported() {
    assertThat(findingsOf(Right.class, RightAsAWhole.class, RightByOverride.class)).isEmpty();
  }

  @Test
  void callOnThis_byDefault_failsTheStart() {
    application()
        .withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class))
        .withUserConfiguration(Wrong.class)
        .run(context -> assertThat(context).getFailure().hasMessageContaining("=self-call:"));
  }

  static class Accounts {
    @DistributedLock(name = "account", key = "#{#id}")
    public void book(long id, long amount) {}
  }

  static class FullyLocked extends Accounts {
    @DistributedLock(name = "account", key = "#{#from}")
    @DistributedLock(name = "account", key = "#{#to}")
    public void transfer(long from, long to, long amount) {
      book(from, -amount);
      book(to, amount);
    }

    @DistributedLock(name = "account", key = "#{#ids}")
    public void bookAll(List<Long> ids) {
      ids.forEach(id -> book(id, 1));
    }

    @DistributedLock(name = "account", key = "#{#p0}")
    public void byPosition(long number, long amount) {
      book(number, amount);
    }
  }

  static class PerhapsLocked extends Accounts {
    @DistributedLock(name = "account", key = "#{#number}")
    public void pay(long number, long amount) {
      book(number, amount);
    }

    @DistributedLock(name = "account", key = "#{#from}")
    @DistributedLock(name = "account", key = "#{#to}")
    public void chargeFee(long from, long to) {
      book(1, 1);
    }
  }

  record Account(Long id) {}

  static class HalfLocked extends Accounts {
    @DistributedLock(name = "account", key = "#{#fromId}")
    public void byIds(long fromId, long toId) {
      book(fromId, -1);
      book(toId, 1);
    }

    @DistributedLock(name = "account", key = "#{#p0}")
    public void byPosition(Long from, Long to) {
      inHelper(1, to);
    }

    private void inHelper(int amount, long account) {
      book(account, amount);
    }

    @DistributedLock(name = "account", key = "#{#from.id}")
    public void byObjects(Account from, Account to) {
      book(to.id(), 1);
    }
  }

  @Test
  void callerThatHoldsAllKeys_isNotReported() {
    assertThat(findingsOf(FullyLocked.class)).isEmpty();
  }

  @Test
  void keyThatOnlyMayDiffer_isAWarning() {
    assertThat(findingsOf(PerhapsLocked.class)).hasSize(2).noneMatch(Finding::isRefusable);
  }

  @Test
  void halfLockedTransfer_isRefused() {
    assertThat(findingsOf(HalfLocked.class))
        .allMatch(Finding::isRefusable)
        .map(finding -> StringUtils.unqualify(finding.place()))
        .containsExactlyInAnyOrder("byIds", "inHelper", "byObjects");
  }

  record Transfer(long from, long to, long payerId, long payeeId) {}

  static class Payment {
    private Long payer = 1L;
    private Long payee = 2L;

    Long getPayer() {
      return payer;
    }

    Long getPayee() {
      return payee;
    }
  }

  static class Requests extends Accounts {
    @DistributedLock(name = "account", key = "#{#transfer.to}")
    public void credit(Transfer transfer) {}

    @DistributedLock(name = "account", key = "#{#id}")
    public void close(Long id) {}
  }

  static class HalfLockedRequests extends Requests {
    @DistributedLock(name = "account", key = "#{#transfer.from}")
    public void byRecord(Transfer transfer) {
      book(transfer.to(), 1);
    }

    @DistributedLock(name = "account", key = "#{#payment.payer}")
    public void byGetter(Payment payment) {
      inHelper(payment);
    }

    private void inHelper(Payment payment) {
      book(payment.getPayee(), 1);
    }

    @DistributedLock(name = "account", key = "#{#transfer.from}")
    public void byKeyOfTheCallee(Transfer transfer) {
      credit(transfer);
    }

    @DistributedLock(name = "account", key = "#{#transfer.from}")
    @DistributedLock(name = "account", key = "#{#transfer.to}")
    public void withThirdAccount(Transfer transfer) {
      book(transfer.payeeId(), 1);
    }

    @DistributedLock(name = "account", key = "#{#from}")
    public void byVariable(long from, long to) {
      long target = to;
      book(target, 1);
    }

    @DistributedLock(name = "account", key = "#{#sourceIds}")
    public void fromMany(List<Long> sourceIds, long target) {
      book(target, 1);
    }

    @DistributedLock(name = "account", key = "#{#from}")
    public void toMany(long from, List<Long> targets) {
      for (Long target : targets) {
        book(target, 1);
      }
    }
  }

  static class DoubtfulRequests extends Requests {
    @DistributedLock(name = "account", key = "#{#sourceIds}")
    public void merge(List<Long> sourceIds, List<Long> targetIds) {
      targetIds.forEach(this::close);
    }

    @DistributedLock(name = "account", key = "#{#transfer.payerId}")
    public void byResemblingName(Transfer transfer) {
      book(transfer.payeeId(), 1);
    }
  }

  static class LockedRequests extends Requests {
    @DistributedLock(name = "account", key = "#{#transfer.from}")
    @DistributedLock(name = "account", key = "#{#transfer.to}")
    public void transfer(Transfer transfer) {
      book(transfer.from(), transfer.payerId());
      book(transfer.to(), 1);
      credit(transfer);
    }

    @DistributedLock(name = "account", key = "#{#accountIds}")
    public void bookAll(List<Long> accountIds, long amount, List<String> notes) {
      accountIds.forEach(id -> book(id, amount));
    }
  }

  @Test
  void halfLockedTransfer_withItsAccountsInObjects_isRefused() {
    assertThat(findingsOf(HalfLockedRequests.class))
        .filteredOn(Finding::isRefusable)
        .map(finding -> StringUtils.unqualify(finding.place()))
        .containsExactlyInAnyOrder(
            "byRecord",
            "inHelper",
            "byKeyOfTheCallee",
            "withThirdAccount",
            "byVariable",
            "fromMany",
            "toMany");
  }

  @Test
  void resemblingKey_besideAnUnlockedOne_isAWarning() {
    assertThat(findingsOf(DoubtfulRequests.class)).hasSize(2).noneMatch(Finding::isRefusable);
  }

  @Test
  void callerThatHoldsAllKeysOfAnObject_isNotReported() {
    assertThat(findingsOf(LockedRequests.class)).isEmpty();
  }
}
