package io.holdfast.lock.command;

import io.holdfast.lock.Lease;
import io.holdfast.lock.internal.Durations;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watches a program that runs under a lease, until the lock may be released. One thread handles all
 * events in their order:
 *
 * <pre>
 * the program exits            return; its background processes may go on
 * it ends after a signal       wait for its other processes, which may still be cleaning up
 * SIGTERM, SIGHUP              stop all processes
 * SIGINT                       pass on to all; stop them on a second one after the program's end
 * another signal               pass on to the program
 * the lease is lost            stop all processes
 * the lease is not renewed     stop them so early that the grace period is over when it ends
 * </pre>
 */
final class Supervisor implements AutoCloseable {

  static final String LOCK_VARIABLE = "HOLDFAST_LOCK";

  private static final Duration WHILE_RUNNING = Duration.ofSeconds(1);
  private static final Duration WHILE_ENDING = Duration.ofMillis(50);
  private static final int HIGHEST_SIGNAL = 31;

  private final Lease lease;
  private final Duration grace;
  private final BlockingQueue<Event> events;
  private final Output output;
  private final String name;
  private final GroupWitness witness;
  private final Process process;
  private final ProcessTree tree;

  private int interrupts;
  private boolean hasQuit;
  private boolean isEnding;

  /**
   * Starts the program.
   *
   * @throws CommandException if that fails
   */
  Supervisor(
      Program program, Lease lease, Duration grace, BlockingQueue<Event> events, Output output)
      throws InterruptedException {
    this.lease = lease;
    this.grace = grace;
    this.events = events;
    this.output = output;
    name = Text.printable(program.name());
    Map<String, String> variables =
        Map.of(
            LOCK_VARIABLE,
            lease.lockName(),
            "HOLDFAST_FENCING_TOKEN",
            Long.toString(lease.fencingToken()));
    process = program.start(variables);
    witness = new GroupWitness(); // Afterwards, so that it has no signal that the program lacks.
    List<String> assignments = variables.entrySet().stream().map(Object::toString).toList();
    tree = new ProcessTree(process.toHandle(), assignments, witness::is);
  }

  /** Returns the exit status of the command. */
  int await() throws InterruptedException {
    CompletionStage<Process> end = process.onExit();
    end.thenRun(() -> events.add(new Event.Ended()));
    lease.onLost(lost -> events.add(new Event.Lost()));
    while (!isEnding || !tree.isEmpty()) {
      switch (next()) {
        case Event.Ended _ -> {
          if (!wasSignalled() || tree.isEmpty()) {
            return process.exitValue();
          }
          isEnding = true;
          output.report(name + " has ended; the lock is kept until its other processes have ended");
        }
        case Event.Signalled signalled -> {
          if (handle(signalled.signal())) {
            return process.isAlive() && !lease.isHeld() ? CommandException.LOST : process.waitFor();
          }
        }
        case Event.Lost _ -> {
          return stopWithoutLock(true);
        }
        case Event.Acquired _ -> throw new IllegalStateException("The lock was acquired twice");
        case null -> {
          if (lease.validity().compareTo(grace) <= 0) {
            return stopWithoutLock(false);
          }
          if (!isEnding) {
            tree.remember();
          }
        }
      }
    }
    return process.exitValue();
  }

  private @Nullable Event next() throws InterruptedException {
    long safeNanos = lease.validity().minus(grace).toNanos();
    long pollNanos = (isEnding ? WHILE_ENDING : WHILE_RUNNING).toNanos();
    return events.poll(Math.min(safeNanos, pollNanos), TimeUnit.NANOSECONDS);
  }

  /**
   * Returns whether the program has ended after a signal. One for the whole group can end it before
   * it becomes an event here. SIGPIPE is an ordinary end.
   */
  private boolean wasSignalled() throws InterruptedException {
    int signal = process.exitValue() - CommandException.SIGNAL;
    return interrupts > 0
        || hasQuit
        || (signal >= 1 && signal <= HIGHEST_SIGNAL && signal != Output.SIGPIPE)
        || witness.hasSignal()
        || events.stream().anyMatch(Event.Signalled.class::isInstance);
  }

  /** Returns whether it has stopped the processes. */
  private boolean handle(Signal signal) throws InterruptedException {
    boolean groupHasIt = witness.take(signal);
    interrupts += signal == Signal.INT ? 1 : 0;
    hasQuit |= signal == Signal.QUIT;
    if (signal == Signal.TERM
        || signal == Signal.HUP
        || (signal == Signal.INT && isEnding && interrupts > 1)) {
      stop(signal == Signal.TERM && groupHasIt);
      return true;
    }
    if (!groupHasIt) {
      List<ProcessHandle> receivers =
          signal == Signal.INT
              ? tree.search()
              : process.isAlive() ? List.of(process.toHandle()) : List.of();
      if (!receivers.isEmpty() && !signal.sendTo(receivers)) {
        output.report("Cannot pass on SIG%s: /bin/sh does not start".formatted(signal));
      }
    }
    return false;
  }

  private int stopWithoutLock(boolean isLost) throws InterruptedException {
    output.report(
        isLost
            ? "The lock is lost: stopping " + name
            : "The lock cannot be renewed and ends in %s: stopping %s"
                .formatted(Durations.rounded(grace), name));
    stop(false);
    return CommandException.LOST;
  }

  /** Returns when all processes have ended, or when no lock is left to keep for them. */
  private void stop(boolean groupHasTerm) throws InterruptedException {
    if (tree.end(grace, groupHasTerm)) {
      return;
    }
    output.report(
        "%s has processes that cannot be killed: %s"
            .formatted(name, tree.search().stream().map(ProcessHandle::pid).toList()));
    while (lease.isHeld() && !tree.isEmpty()) {
      TimeUnit.NANOSECONDS.sleep(WHILE_ENDING.toNanos());
    }
  }

  /** Kills the program if an unexpected failure would leave it running without its lock. */
  @Override
  public void close() {
    if (process.isAlive()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    witness.close();
  }
}
