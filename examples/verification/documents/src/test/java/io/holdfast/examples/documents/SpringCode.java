package io.holdfast.examples.documents;

import io.holdfast.lock.spring.DistributedLock;
import java.util.List;

/** The samples for Spring that are part of a class. {@link SpringSamplesIT} runs them. */
final class SpringCode {

  private SpringCode() {}

  record Line(String sku) {}

  record Order(List<Line> lines) {}

  interface Reports {
    void send();
  }

  /** Locks the elements of a projection. */
  static class Service {

    @DistributedLock(name = "stock", key = "#{#order.lines.![sku]}")
    public void pack(Order order) {}
  }

  interface Bookings {
    void cancel(long id);
  }

  /** The key of docs/fencing.md for tenants. */
  static class Tenants {

    private final Bookings bookings;

    Tenants(Bookings bookings) {
      this.bookings = bookings;
    }

    @DistributedLock(name = "booking", key = "#{@tenant.get()}/#{#id}", fenced = true)
    public void cancel(long id) {
      bookings.cancel(id);
    }
  }

  /** The annotations of docs/migration/own-lock.md. */
  static class Ported {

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
}
