package io.holdfast.examples.quickstart;

import java.time.Duration;
import java.util.List;

/** Runs all scenarios in order with one pool of workers. */
final class Demo {

  private static final List<Scenario> SCENARIOS =
      List.of(new WithoutLock(), new WithLock(), new HolderKilled(), new HolderPaused());

  private final DemoContext initialContext;
  private final Report report = new Report();
  private int passed;

  Demo(DemoContext context) {
    this.initialContext = context;
  }

  /**
   * Runs all scenarios. If one cannot be completed, the remaining ones are not run.
   *
   * @throws DemoFailedException if the workers cannot connect
   */
  void run() throws InterruptedException {
    DemoContext context = adaptedContext();
    Plan plan = context.plan();
    boolean stopped = false;
    for (int number = 1; number <= SCENARIOS.size(); number++) {
      Scenario scenario = SCENARIOS.get(number - 1);
      String title = number + " " + scenario.title();
      Outcome outcome = Outcome.skipped("");
      if (!stopped) {
        context.progress().step("scenario " + number + ": " + scenario.title());
        try {
          outcome = scenario.run(context);
        } catch (DemoFailedException e) {
          outcome = Outcome.of(false, String.valueOf(e.getMessage()));
          stopped = true;
        }
      }
      passed += outcome.verdict() == Outcome.Verdict.PASSED ? 1 : 0;
      report.add(title, scenario.expected(plan), outcome);
    }
    context.progress().clear();
  }

  private DemoContext adaptedContext() throws InterruptedException {
    int workers = initialContext.plan().workers();
    initialContext.progress().step("starting %d worker processes".formatted(workers));
    long startedAt = System.nanoTime();
    initialContext.pool().startWorkers(workers);
    Duration start = Duration.ofNanos(System.nanoTime() - startedAt);
    return new DemoContext(
        initialContext.plan().fitting(start), initialContext.pool(), initialContext.progress());
  }

  String table() {
    return report.asText();
  }

  int scenarios() {
    return SCENARIOS.size();
  }

  int passed() {
    return passed;
  }
}
