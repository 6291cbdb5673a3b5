package io.holdfast.examples.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks in every build that the planted bugs match the current sources. {@link MutantsIT} checks
 * that the simulation finds them, in a separate profile.
 */
class MutantTest {

  @ParameterizedTest
  @MethodSource("io.holdfast.examples.simulate.Mutant#all")
  void mutant_matchesCurrentSource(Mutant mutant) throws IOException {
    assertThat(mutant.text()).contains(mutant.wrong());
  }
}
