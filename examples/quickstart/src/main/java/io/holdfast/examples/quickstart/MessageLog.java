package io.holdfast.examples.quickstart;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** All messages of the workers in a scenario, in order. */
final class MessageLog {

  private final WorkerPool pool;
  private final Progress progress;
  private final int expectedUpdates;
  private final List<Event> events = new ArrayList<>();

  MessageLog(WorkerPool pool, Progress progress, int expectedUpdates) {
    this.pool = pool;
    this.progress = progress;
    this.expectedUpdates = expectedUpdates;
  }

  /** Collects messages until one of that type arrives. */
  Event await(WorkerMessage.Type type) throws InterruptedException {
    while (true) {
      Event event = record(pool.next());
      if (event.is(type)) {
        return event;
      }
    }
  }

  /**
   * Collects messages until that number of workers are done, including those that are done already.
   */
  void awaitDone(int workers) throws InterruptedException {
    while (all(WorkerMessage.Type.DONE).size() < workers) {
      await(WorkerMessage.Type.DONE);
    }
  }

  /** Collects messages for that time. */
  void listen(Duration duration) throws InterruptedException {
    long until = System.nanoTime() + duration.toNanos();
    for (Event event = pool.nextBefore(until); event != null; event = pool.nextBefore(until)) {
      record(event);
    }
  }

  List<Event> all(WorkerMessage.Type type) {
    return events.stream().filter(event -> event.is(type)).toList();
  }

  List<Event> by(WorkerProcess worker, WorkerMessage.Type type) {
    return all(type).stream().filter(event -> event.worker().equals(worker)).toList();
  }

  private Event record(Event event) {
    events.add(event);
    if (event.is(WorkerMessage.Type.WROTE)) {
      progress.count(all(WorkerMessage.Type.WROTE).size(), expectedUpdates);
    }
    return event;
  }
}
