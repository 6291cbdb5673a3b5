package io.holdfast.examples.quickstart;

import java.util.List;

/**
 * The environment of a {@link Scenario}.
 *
 * @param plan the size of the demo
 * @param pool the worker processes
 * @param progress shows the progress
 */
record DemoContext(Plan plan, WorkerPool pool, Progress progress) {

  Ledger newLedger(String name) {
    return Ledger.create(pool.dir().resolve(name));
  }

  /** Sends the work to all workers and waits until all are done. */
  UpdateCount runAll(Work work) throws InterruptedException {
    List<WorkerProcess> all = pool.members();
    MessageLog log = log(work.rounds() * all.size());
    all.forEach(worker -> worker.send(work.asLine()));
    log.awaitDone(all.size());
    return UpdateCount.of(log, Ledger.at(pool.dir().resolve(work.ledger())));
  }

  /** Starts to collect messages, with that number of expected updates. */
  MessageLog log(int updates) {
    return new MessageLog(pool, progress, updates);
  }
}
