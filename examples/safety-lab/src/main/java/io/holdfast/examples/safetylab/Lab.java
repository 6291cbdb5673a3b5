package io.holdfast.examples.safetylab;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The results of all scenarios of a lab for all lock setups, from one seed. */
record Lab(Program program, long seed, Map<Scenario, Map<LockSetup, History>> runs) {

  static Lab play(Program program, long seed) {
    Map<Scenario, Map<LockSetup, History>> runs = new EnumMap<>(Scenario.class);
    for (Scenario scenario : program.scenarios()) {
      Map<LockSetup, History> ofScenario = new EnumMap<>(LockSetup.class);
      for (LockSetup setup : program.setups()) {
        ofScenario.put(setup, Simulation.play(setup, scenario, seed));
      }
      runs.put(scenario, ofScenario);
    }
    return new Lab(program, seed, runs);
  }

  History history(Scenario scenario, LockSetup setup) {
    return Objects.requireNonNull(runs.getOrDefault(scenario, Map.of()).get(setup));
  }

  /** Returns in how many scenarios the setup kept out a second holder, or rejected its writes. */
  long protectedScenarios(LockSetup setup) {
    return program.scenarios().stream()
        .map(scenario -> history(scenario, setup).verdict())
        .filter(verdict -> verdict == Verdict.EXCLUSIVE || verdict == Verdict.REFUSED)
        .count();
  }

  /** Returns the verdicts of a scenario, in the order of the lock setups. */
  List<Verdict> verdicts(Scenario scenario) {
    return program.setups().stream().map(setup -> history(scenario, setup).verdict()).toList();
  }
}
