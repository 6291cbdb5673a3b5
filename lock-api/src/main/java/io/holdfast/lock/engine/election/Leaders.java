package io.holdfast.lock.engine.election;

import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.BlockingWait;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/** The candidates of one client, for its shutdown. Thread-safe. */
public final class Leaders {

  private static final Duration WAIT_AT_CLOSE = Duration.ofSeconds(1);

  /** Each one removes itself when its thread ends. */
  final Set<Leadership> all = ConcurrentHashMap.newKeySet();

  /**
   * The elections in which a candidate is waiting or working. Candidates take turns, so that none
   * starts while another still works after a loss.
   */
  final Set<String> activeElections = ConcurrentHashMap.newKeySet();

  /** Also those of campaigns. Each one removes itself when it is closed. */
  final Set<CandidateMonitor> monitors = ConcurrentHashMap.newKeySet();

  volatile boolean isPaused;

  public Leaders() {}

  /**
   * Interrupts the work of all leaders, and keeps the candidates out of their elections.
   *
   * @param ignored the threads that stop the application, whose own waits an interrupt would end
   * @return completes when the work has returned
   */
  public CompletableFuture<?> pause(Collection<Thread> ignored) {
    isPaused = true;
    List<Leadership> others = all.stream().filter(each -> !ignored.contains(each.thread)).toList();
    others.forEach(each -> each.interrupt(CandidateMonitor.STOPPING));
    return Stages.allOf(others.stream().map(each -> each.attempt));
  }

  /** Ends a pause, because the application has started again. */
  public void resume() {
    isPaused = false;
  }

  public void resign() {
    all.forEach(each -> each.resign(CandidateMonitor.STOPPING));
  }

  /** Ends all terms, so that closing the client releases none whose work is still running. */
  public void close() {
    resign();
    try {
      BlockingWait.join(pause(List.of()), WAIT_AT_CLOSE);
    } catch (TimeoutException e) {
      all.forEach(Leadership::leaveTermToExpire);
    }
    closeMonitors();
  }

  /** Waits, because the thread of a candidate may be removing its gauge just now. */
  private void closeMonitors() {
    List<CandidateMonitor> open = List.copyOf(monitors);
    open.forEach(CandidateMonitor::close);
    try {
      BlockingWait.join(Stages.allOf(open.stream().map(each -> each.removed)), WAIT_AT_CLOSE);
    } catch (TimeoutException e) {
      // The registry is slow. That thread still removes the gauge.
    }
  }
}
