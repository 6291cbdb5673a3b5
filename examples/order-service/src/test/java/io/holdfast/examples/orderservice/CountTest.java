package io.holdfast.examples.orderservice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The evaluation of the results. */
class CountTest {

  private static Count count(Warehouse.Article article, List<Long> ticks, List<Long> reports) {
    return new Count(List.of(article), 2, 7, 0, ticks, reports);
  }

  @Test
  void isCorrect_withConsistentStockAndOneReportPerTick_isTrue() {
    Count count = count(new Warehouse.Article("tea", 10, 0, 10), List.of(1L, 2L), List.of(2L, 1L));

    assertThat(count.isCorrect()).isTrue();
    assertThat(count.table()).contains("nothing oversold", "one for each period");
  }

  @Test
  void isCorrect_withOversoldStock_isFalse() {
    Count count = count(new Warehouse.Article("tea", 10, 0, 11), List.of(1L), List.of(1L));

    assertThat(count.isCorrect()).isFalse();
    assertThat(count.table()).contains("NOT ALL SOLD ONCE");
  }

  @Test
  void isCorrect_withStockLeft_isFalse() {
    Count count = count(new Warehouse.Article("tea", 10, 3, 7), List.of(1L), List.of(1L));

    assertThat(count.isCorrect()).isFalse();
    assertThat(count.table()).contains("NOT SOLD OUT").doesNotContain("nothing oversold");
  }

  @Test
  void isCorrect_withTwoReportsForATick_isFalse() {
    Count count = count(new Warehouse.Article("tea", 10, 0, 10), List.of(1L), List.of(1L, 1L));

    assertThat(count.isCorrect()).isFalse();
    assertThat(count.table()).contains("NOT ONE FOR EACH PERIOD, at most 2");
  }

  @Test
  void isCorrect_withAMissingReport_isFalse() {
    Count count = count(new Warehouse.Article("tea", 10, 0, 10), List.of(1L, 2L), List.of(1L));

    assertThat(count.isCorrect()).isFalse();
  }

  @Test
  void isCorrect_withoutATick_isFalse() {
    Count count = count(new Warehouse.Article("tea", 10, 0, 10), List.of(), List.of());

    assertThat(count.isCorrect()).isFalse();
  }
}
