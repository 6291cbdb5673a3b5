package io.holdfast.examples.quickstart;

/** One part of the demo: it runs the workers and compares the result with the expected one. */
interface Scenario {

  /** The title, in a few words. */
  String title();

  /** What should be observed, in short lines. */
  String expected(Plan plan);

  /**
   * Runs the scenario. All workers are idle when it returns.
   *
   * @throws DemoFailedException if the scenario cannot be completed
   */
  Outcome run(DemoContext context) throws InterruptedException;
}
