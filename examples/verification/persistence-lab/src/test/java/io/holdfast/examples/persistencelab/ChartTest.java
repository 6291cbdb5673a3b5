package io.holdfast.examples.persistencelab;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChartTest {

  @Test
  void svg_hasProportionalBars() {
    String svg = new Chart().group("g").bar("half", 1, "1").bar("whole", 2, "2 < 3").svg();

    assertThat(svg).contains("width=\"190.0\"").contains("width=\"380.0\"").contains("2 &lt; 3");
  }

  @Test
  void svg_withZeroValues_hasBars() {
    assertThat(new Chart().group("g").bar("none", 0, "0").svg()).contains("width=\"1.0\"");
  }
}
