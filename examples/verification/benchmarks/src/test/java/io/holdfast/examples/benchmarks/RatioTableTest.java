package io.holdfast.examples.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RatioTableTest {

  private final Lineup lineup = new Lineup();

  /** Returns the table of one feature, whose contenders take 1,000 µs longer behind the network. */
  private List<String> lines() throws Exception {
    Series loopback = new Series("loopback", "us");
    Series network = new Series("network", "us");
    for (Lineup.Entry entry : lineup.entries()) {
      loopback.add(entry.name(), entry.timing().micros(Duration.ZERO));
      network.add(entry.name(), entry.timing().micros(Duration.ZERO) + 1_000);
    }
    var result = new RatioTable.Result("mutex", lineup.entries(), List.of(loopback, network));
    return new RatioTable(List.of(result)).text().lines().skip(2).toList();
  }

  @Test
  void text_hasTheWorstRatioFirst_besideTheFastestPeer() throws Exception {
    lineup.ours("blocking", time -> 100);
    lineup.ours("Kotlin", time -> 400);
    lineup.peer("slow", time -> 800);
    lineup.peer("fast", time -> 200);
    lineup.baseline("one script", time -> 50);

    assertThat(lines())
        .startsWith(
            "| mutex | Kotlin | fast | 400 | 2.00 (2.00–2.00) | 1,400 | 1.17 (1.17–1.17) |",
            "| mutex | blocking | fast | 100 | 0.50 (0.50–0.50) | 1,100 | 0.92 (0.92–0.92) |");
  }

  @Test
  void ratio_hasTheQuartilesOfItsRounds() {
    assertThat(Report.withQuartiles(List.of(9.0, 2.0, 1.0, 3.0, 4.0)))
        .isEqualTo("3.00 (2.00–4.00)");
  }

  @Test
  void text_withoutAPeer_comparesWithTheBaseline() throws Exception {
    lineup.ours("blocking", time -> 100);
    lineup.baseline("one script", time -> 50);

    assertThat(lines().get(0))
        .startsWith("| mutex | blocking | one script | 100 | 2.00 (2.00–2.00) |");
  }

  @Test
  void text_comparesAnAdapterWithItsOwnLibrary() throws Exception {
    lineup.adapter(Contender.SHEDLOCK, "adapter", time -> 100);
    lineup.peer(Contender.SHEDLOCK.name(), time -> 400);
    lineup.peer("fast", time -> 200);

    assertThat(lines().get(0))
        .startsWith("| mutex | adapter | ShedLock | 100 | 0.25 (0.25–0.25) |");
  }
}
