package io.holdfast.examples.orderservice;

import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Compares the expected and the actual sales and reports.
 *
 * @param articles the articles at the end
 * @param sellers the number of processes that sold something
 * @param orders the number of accepted orders
 * @param failures the number of failed requests
 * @param ticks the times at which a report was due
 * @param reports the due times of the reports that were written
 */
record Count(
    List<Warehouse.Article> articles,
    int sellers,
    int orders,
    int failures,
    List<Long> ticks,
    List<Long> reports) {

  /**
   * Reads the results from the database.
   *
   * @param warehouse the database
   * @param customers the customers, who have stopped
   * @param firstTick the first due time while they placed orders
   * @param lastTick the last one
   */
  static Count of(Warehouse warehouse, Customers customers, long firstTick, long lastTick) {
    return new Count(
        warehouse.articles(),
        warehouse.sellers(),
        customers.sold(),
        customers.failed(),
        LongStream.rangeClosed(firstTick, lastTick).boxed().toList(),
        warehouse.reports().stream()
            .filter(tick -> tick >= firstTick && tick <= lastTick)
            .toList());
  }

  boolean isNothingOversold() {
    return orders > 0 && failures == 0 && articles.stream().allMatch(one -> one.wrong() == 0);
  }

  /** A shop that has stock left has not met the race for the last piece. */
  private boolean isSoldOut() {
    return articles.stream().allMatch(Warehouse.Article::isSoldOut);
  }

  private String verdictOnSales() {
    if (!isNothingOversold()) {
      return "NOT ALL SOLD ONCE";
    }
    return isSoldOut() ? "sold out, and nothing oversold" : "NOT SOLD OUT";
  }

  boolean hasOneReportPerTick() {
    return !ticks.isEmpty() && reports.stream().sorted().toList().equals(ticks);
  }

  boolean isCorrect() {
    return isSoldOut() && isNothingOversold() && hasOneReportPerTick();
  }

  /** Returns a human-readable table. */
  String table() {
    StringBuilder table = new StringBuilder();
    table.append(
        String.format(
            "%n%-12s%12s%12s%12s%12s%n", "article", "delivered", "sold", "left", "mismatch"));
    for (Warehouse.Article one : articles) {
      table.append(
          String.format(
              "%-12s%12d%12d%12d%12d%n",
              one.name(), one.delivered(), one.sold(), one.left(), one.wrong()));
    }
    table.append(
        String.format(
            "%n%-46s%s%n",
            "%d orders in %d processes, %d failed:".formatted(orders, sellers, failures),
            verdictOnSales()));
    long most =
        reports.stream().mapToInt(tick -> Collections.frequency(reports, tick)).max().orElse(0);
    table.append(
        String.format(
            "%-46s%s%n",
            "%d job periods, %d reports:".formatted(ticks.size(), reports.size()),
            hasOneReportPerTick()
                ? "one for each period"
                : "NOT ONE FOR EACH PERIOD, at most " + most));
    return table.toString();
  }
}
