package io.holdfast.examples.documents;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.OnFailure;
import java.util.List;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The samples for Spring that are part of a class. {@link SpringSamplesIT} runs them. */
final class SpringCode {

  private SpringCode() {}

  record Line(String sku) {}

  record Order(List<Line> lines) {}

  interface Accounts {
    void close(long id);
  }

  interface Reports {
    void send();
  }

  /** Locks the elements of a projection. */
  static class Service {

    @DistributedLock(name = "stock", key = "#{#order.lines.![sku]}")
    public void pack(Order order) {}
  }

  /** A job with the default name of docs/jobs.md. */
  static class NightlyReport {

    private final Reports reports;

    NightlyReport(Reports reports) {
      this.reports = reports;
    }

    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob
    public void report() {
      reports.send();
    }
  }

  /** A job with an explicit name. */
  static class NamedReport {

    private final Reports reports;

    NamedReport(Reports reports) {
      this.reports = reports;
    }

    @Scheduled(cron = "0 0 3 * * *", zone = "UTC")
    @DistributedJob(name = "report", maxHold = "1h")
    public void report() {
      reports.send();
    }
  }

  interface Shops {
    void exportNewOrders(String shop);
  }

  interface Bookings {
    void cancel(long id);
  }

  interface Wallets {
    void close(long id);
  }

  /** The cases of docs/recipes.md whose work has parts. */
  static class Parts {

    private final Shops shops;
    private final Bookings bookings;

    Parts(Shops shops, Bookings bookings) {
      this.shops = shops;
      this.bookings = bookings;
    }

    @DistributedLock(name = "export", key = "#{#shop}", waitTime = "0s", onFailure = OnFailure.SKIP)
    public void export(String shop) {
      shops.exportNewOrders(shop);
    }

    @DistributedLock(name = "booking", key = "#{@tenant.get()}/#{#id}", fenced = true)
    public void cancel(long id) {
      bookings.cancel(id);
    }
  }

  record Place(String name) {
    static final Place UNKNOWN = new Place("");
  }

  interface Geocoder {
    Place find(String address);
  }

  /** The frequent cases of docs/recipes.md. */
  static class FrequentCases {

    private final Geocoder geocoder;

    FrequentCases(Geocoder geocoder) {
      this.geocoder = geocoder;
    }

    @DistributedLock(name = "ledger", waitTime = "1h")
    public void closeDay() {}

    @DistributedLock(name = "ledger", waitTime = "1h")
    public void importPayments() {}

    @DistributedLock(
        name = "geocoder",
        kind = LockKind.PERMIT,
        permits = 5,
        onFailure = OnFailure.FALLBACK,
        fallback = "whenBusy")
    public Place find(String address) {
      return geocoder.find(address);
    }

    public Place whenBusy(String address) {
      return Place.UNKNOWN;
    }
  }

  static void transactionInsideALease(
      LockClient locks, TransactionTemplate transactionTemplate, Accounts accounts, long id)
      throws InterruptedException {
    locks
        .lock("account:" + id)
        .withLease(lease -> transactionTemplate.executeWithoutResult(status -> accounts.close(id)));
  }

  /** The annotations of docs/duplicates.md and docs/migration/own-lock.md. */
  static class Ported {

    @DistributedLock(
        name = "remind",
        key = "#{#orderId}",
        waitTime = "0s",
        minHold = "5s",
        releaseOnException = true)
    public void remind(String orderId) {}

    @DistributedLock(name = "order", key = "#{#digest({#shop, #ids})}")
    public void withAnyKey(String shop, List<Integer> ids, Runnable work) {
      work.run();
    }

    @OwnLockCode.RedisLock(name = "order", key = "#{#id}")
    public void withOwnAnnotation(long id) {}

    @DistributedLock(name = "order", key = "#{#shop}.#{#id}", waitTime = "3s")
    public void fromLock4j(String shop, long id, Runnable work) {
      work.run();
    }
  }

  /** Its transactions check the fencing token. */
  static class FencedService {

    private final Wallets wallets;

    FencedService(Wallets wallets) {
      this.wallets = wallets;
    }

    @Transactional
    @DistributedLock(name = "wallet", key = "#{#id}", fenced = true)
    public void close(long id) {
      wallets.close(id);
    }
  }
}
